/**
 * Lines of words for the command line of either program: `command-line.long.test.ts` runs them in all
 * pairings of command line and agent.
 */

/** The key of the encrypted pair. */
export const encryptKey = "T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s=";
const secondKey = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";

/** A line of words for the command line, and how its outputs are compared. */
export interface Line {
  readonly words: readonly string[];
  /** Which agent is talked to; `none` = the line needs none or fails before. */
  readonly to?: "plain" | "encrypted" | "none";
  /** Rows come in any order. */
  readonly anyOrder?: boolean;
  /** Where ours does better on purpose, what ours prints instead, with the reason beside it. */
  readonly oursPrints?: string | RegExp;
  readonly oursExits?: number;
  /** Keep only what matters when the rest is free. */
  readonly only?: (text: string) => string;
  /** Which agents the deviation shows with; default: our command line with either agent. */
  readonly deviates?: "cli" | "agent";
}

/** Every command with every flag the reference knows. */
export const lines: readonly Line[] = [
  // Program level.
  { words: [], to: "none" },
  { words: [""], to: "none" },
  { words: ["nope"], to: "none" },
  { words: ["-foo"], to: "none" },
  { words: ["--help"], to: "none" },
  { words: ["-foo", "members"], to: "none" },
  { words: ["members", "-h"], to: "none" },
  { words: ["version", "-h"], to: "none" },
  { words: ["members", "-bogus"], to: "none" },
  { words: ["members", "-name"], to: "none" },
  { words: ["members", "---name"], to: "none" },
  { words: ["query", "-timeout", "foo", "x"], to: "none" },
  { words: ["query", "-relay-factor", "99999999999999999999", "x"], to: "none" },
  { words: ["event", "-coalesce=maybe", "x"], to: "none" },
  { words: ["members", "-tag", "bad"], to: "none" },
  { words: ["join"], to: "none" },
  { words: ["force-leave"], to: "none" },
  { words: ["event"], to: "none" },
  { words: ["event", "a", "b", "c"], to: "none" },
  { words: ["query"], to: "none" },
  { words: ["query", "a", "b", "c"], to: "none" },
  { words: ["query", "-relay-factor=9999", "x"], to: "none" },
  { words: ["query", "-relay-factor=-1", "x"], to: "none" },
  { words: ["query", "-tag", "bad", "x"], to: "none" },
  { words: ["keys", "-install", "a", "-list"], to: "none" },
  { words: ["keys"], to: "none" },
  { words: ["tags"], to: "none" },
  // Ours says in a second line what to do.
  ...["127.0.0.1:1", "127.0.0.1"].map((address): Line => ({
    words: ["members", `-rpc-addr=${address}`],
    to: "none",
    only: (text) => text.split("\n")[0] ?? "",
  })),
  { words: ["members", "-rpc-addr="], to: "none" },
  // Members.
  { words: ["members"], anyOrder: true },
  { words: ["members", "-detailed"], anyOrder: true },
  { words: ["members", "-format=json"], anyOrder: true },
  { words: ["members", "-format", "json", "-name", "foo"] },
  { words: ["members", "-format=xml"] },
  { words: ["members", "-name=fo|ba"], anyOrder: true },
  { words: ["members", "-name=^foo$"] },
  { words: ["members", "-name=nobody"] },
  { words: ["members", "-format=json", "-name=nobody"] },
  { words: ["members", "-status=(alive|left)"], anyOrder: true },
  { words: ["members", "-status=failed"] },
  { words: ["members", "-tag", "role=web"] },
  { words: ["members", "-tag", "role=w.*", "-tag", "dc=east"] },
  { words: ["members", "-tag", "missing=.*"], anyOrder: true },
  { words: ["members", "-role", "web"] },
  { words: ["members", "-name=(?i)FOO"] },
  { words: ["members", "extra", "words"], anyOrder: true },
  // A bad pattern: the reference's agent only drops the connection; ours says why.
  {
    words: ["members", "-name=["],
    deviates: "agent",
    oursPrints: /^Error retrieving members: Failed to compile regex: /,
  },
  // Join.
  { words: ["join", "127.0.0.1:1"] },
  { words: ["join", "127.0.0.1:1", "127.0.0.1:2"] },
  { words: ["join", "foo:bar"], only: (text) => text.split(":")[0] ?? "" },
  // Events.
  { words: ["event", "deploy"] },
  { words: ["event", "deploy", "abc"] },
  { words: ["event", "-coalesce=false", "deploy", "abc"] },
  { words: ["event", "deploy", "-coalesce=false"] },
  { words: ["event", ""] },
  { words: ["event", "big", "x".repeat(600)] },
  { words: ["event", "-coalesce", "false"] },
  // Queries.
  { words: ["query", "-timeout=2s", "load"], anyOrder: true },
  { words: ["query", "-timeout=2s", "-no-ack", "load", "payload"], anyOrder: true },
  { words: ["query", "-timeout=500ms", "-node", "nobody", "load"] },
  { words: ["query", "-timeout=2s", "-node", "foo", "-node=bar", "load"], anyOrder: true },
  { words: ["query", "-timeout=2s", "-tag", "role=^web$", "load"], anyOrder: true },
  { words: ["query", "-timeout=2s", "-relay-factor=2", "load"], anyOrder: true },
  { words: ["query", "-timeout=2s", "-format=json", "-node=foo", "load"] },
  { words: ["query", "-timeout=500ms", "-no-ack", "-format", "json", "nope"] },
  { words: ["query", "-format=xml", "load"] },
  { words: ["query", "_serf_foo"] },
  { words: ["query", "big", "x".repeat(1100)] },
  { words: ["reachability"], anyOrder: true },
  { words: ["reachability", "-verbose"], anyOrder: true },
  // Coordinates.
  { words: ["rtt", "bar"] },
  { words: ["rtt", "foo", "bar"] },
  { words: ["rtt", "nope"] },
  { words: ["rtt", "foo", 'no"pe'] },
  { words: ["rtt"] },
  { words: ["rtt", "a", "b", "c"] },
  // Tags.
  { words: ["tags", "-set", "b=3", "-delete", "role"] },
  { words: ["members", "-name=foo"] },
  { words: ["tags", "-set", "bad"] },
  { words: ["tags", "-set", `big=${"x".repeat(600)}`] },
  { words: ["tags", "-set", "html=<&>", "-set", "e=", "-set", "eq=a=b"] },
  { words: ["members", "-format=json", "-name=foo"] },
  // Info: the names of the figures.
  { words: ["info"], only: (text) => text.replaceAll(/ = .*/g, "") },
  { words: ["info", "-format=xml"] },
  {
    words: ["info", "-format=json"],
    only: (text) => text.replaceAll(/": "[^"]*"/g, '": ""'),
  },
  // Force-leave.
  { words: ["force-leave", "nosuch"] },
  { words: ["force-leave", "a", "b"] },
  { words: ["force-leave", "-prune", "baz"] },
  { words: ["members", "-name=baz"] },
  // Keys, without and with encryption.
  { words: ["keys", "-list"], anyOrder: true },
  { words: ["keys", "-install", encryptKey], anyOrder: true },
  { words: ["keys", "-install", "foo"] },
  { words: ["keys", "-list"], to: "encrypted", anyOrder: true },
  { words: ["keys", "-install", secondKey], to: "encrypted" },
  { words: ["keys", "-list"], to: "encrypted", anyOrder: true },
  { words: ["keys", "-use", secondKey], to: "encrypted" },
  { words: ["keys", "-remove", secondKey], to: "encrypted", anyOrder: true },
  { words: ["keys", "-use", "AAAAAAAAAAAAAAAAAAAAAA=="], to: "encrypted", anyOrder: true },
  { words: ["keys", "-install", "badkey"], to: "encrypted" },
  { words: ["keys", "-install", "YmFka2V5"], to: "encrypted", anyOrder: true },
  { words: ["keys", "-remove", encryptKey], to: "encrypted" },
  { words: ["keys", "-list"], to: "encrypted", anyOrder: true },
  // Monitor.
  { words: ["monitor", "-log-level=BOGUS"] },
  // Leave, last.
  { words: ["leave"] },
];
