/**
 * Cases for differential testing of our CLI against HashiCorp Serf. `command-line.long.test.ts`
 * runs them with every combination of CLI and agent.
 */

/** The gossip key of the encrypted two-agent cluster. */
export const encryptKey = "T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s=";
const secondKey = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";

/** The arguments of one CLI invocation, and the rules for comparing its output. */
export interface Line {
  readonly words: readonly string[];
  /** The target agent, or `none` if the command never connects to an agent. Default `plain`. */
  readonly to?: "plain" | "encrypted" | "none";
  /** Ignores the order of output lines. */
  readonly anyOrder?: boolean;
  /**
   * The standard output that we expect where we deliberately deviate from HashiCorp Serf. Explain
   * the deviation in a comment next to the case.
   */
  readonly oursPrints?: string | RegExp;
  /** Selects the part of the output to compare. The rest may differ between the implementations. */
  readonly only?: (text: string) => string;
  /**
   * For a case with `oursPrints`: whether the deviation comes from our CLI or from our agent.
   * Default `cli`.
   */
  readonly deviates?: "cli" | "agent";
}

/** The CLI invocations to compare. They cover the commands and flags of HashiCorp Serf. */
export const lines: readonly Line[] = [
  // Usage and argument errors.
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
  // Compare only the first line, because our CLI adds a hint on the second.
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
  // For an invalid regex, HashiCorp Serf drops the connection, whereas our agent returns an error.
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
  // Info. Only the field names are compared, not their values.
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
  // Leave must come last, because it stops the agent.
  { words: ["leave"] },
];
