/** Checks that every statement about tokens in SECURITY.md is backed by a test. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

type Test = readonly [file: string, title: string];

const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
const inFile =
  (file: string) =>
  (title: string): Test => [`${file}.test.ts`, title];

const tokens = inFile("tools/interop/test/services-token.long");
const secrets = inFile("tools/interop/test/secret-leaks.long");
const access = inFile("packages/gateway/test/http/access");
const readers = inFile("packages/gateway/test/http/read-token");
const server = inFile("packages/gateway/test/http/http-server");
const consul = inFile("packages/gateway/test/consul/consul-server");
const instances = inFile("packages/agent/test/services/local-instances");

const CONTROL = tokens("gives the keys, the handlers and the agent's end to the RPC token");
const PRIVATE_RPC = inFile("tools/interop/test/gateway-access.long")("does not give every account");
const SHOWN = tokens("shows members, tags, events, outputs and the addresses of a command");
const HANDLERS = tokens("runs no handler for all queries, except on HashiCorp's agent");
const ENVIRONMENT = instances("gets the RPC address and token");
const WARNING = inFile("packages/agent/test/node/agent")("who can use it without a token");
const SOCKET = inFile("packages/agent/test/node/rpc-unix-socket")("with the file's mode");
const OWN_SERVICES = tokens("registers, reports, drains and reads over RPC");
const ANY_ADDRESS = tokens("sends the secret of a check to no other address");
const FILES = inFile("packages/cli/test/agent-connection")("shows the token by flag, file");

/**
 * The test for each statement, keyed by its opening words. Advice needs no test, and has
 * `undefined`.
 */
const TESTS: Readonly<Record<string, Test | undefined>> = {
  "RPC port": inFile("tools/interop/test/agent-start.long")("takes the RPC token from a file"),
  "HTTP API and dashboard": server("does not listen at %s with the tokens"),
  "Cross-site requests are rejected": access("is refused for a foreign one"),
  "Consul-compatible API": consul("takes a token in any of its places"),
  "Three endpoints need no token": consul("answers three requests without a valid token"),
  "Writes are limited to": consul("refuses %s %s whatever the token is"),
  "Access to the RPC port gives": CONTROL,
  "A client can read and change": CONTROL,
  "Without a token, every local user": WARNING,
  "A Unix socket restricts": SOCKET,
  "If a TCP port has no token": WARNING,
  "The HTTP port gives the same": CONTROL,
  "Without a token, it is open": server("warns at its start if it is open to accounts"),
  "This is true even if": PRIVATE_RPC,
  "In that configuration only the key": PRIVATE_RPC,
  "Give Prometheus and dashboards": undefined,
  "The read token can see": SHOWN,
  "It cannot see encryption keys": secrets("is in no answer of the %s to a reader"),
  "The standard output of an `exec:`": SHOWN,
  "Clients with the read token cannot": readers("leaves streams for the full token"),
  "`/readyz` needs no token": access("are needed for everything but the health requests"),
  "It explains why an agent is not ready": readers("learns what is the matter, but no place"),
  "Give the services token": undefined,
  "It adds to the read token": OWN_SERVICES,
  "Its holder can therefore announce": ANY_ADDRESS,
  "It cannot access keys": tokens("nothing about keys, membership, events or the log"),
  "The services token can send": HANDLERS,
  "Our agents deliver these queries": HANDLERS,
  "On HashiCorp Serf agents": HANDLERS,
  "The same applies to an application": HANDLERS,
  "Restrict such handlers": undefined,
  "The services token cannot change": ANY_ADDRESS,
  "However, if the token has": inFile("packages/services/test/member/registrations")(
    "inherits what a reload adds",
  ),
  "Deregister the moved instance": undefined,
  "Every member can read a check": SHOWN,
  "Make sure that check scripts": undefined,
  "Script checks can be defined only": instances("are refused as a whole"),
  "Anyone who can register a service": ANY_ADDRESS,
  "Pass keys and tokens in files": FILES,
  "Checks and handlers receive the RPC token": ENVIRONMENT,
  "Replace the RPC token": undefined,
  "Like check scripts, they receive": ENVIRONMENT,
  "If a command mistakes a name": inFile("packages/cli/test/agent-connection")(
    "which does not get its token",
  ),
};

/**
 * Extracts the statements. In the first section, each paragraph or list counts as one statement.
 */
function tokenSentences(): readonly string[] {
  const text = read("SECURITY.md").replaceAll(/\[(.*?)\]\(.*?\)|\*\*/g, "$1");
  const [, first = "", ...others] = text.split(/\n## .*/);
  const sentencesOf = (part: string): readonly string[] =>
    part.split(/\n|(?<=\.) (?=[A-Z`])/).map((each) => each.replace(/^(?:[-|]|\d\.) /, ""));
  const paragraphs = first
    .replaceAll(/\n### .*/g, "")
    .replaceAll("\n\n- ", " ")
    .replaceAll("\n- ", " ")
    .split("\n");
  const isAboutToken = (part: string): boolean => /token/.test(part);
  return [
    ...paragraphs.filter(isAboutToken).flatMap(sentencesOf),
    ...others.flatMap(sentencesOf).filter(isAboutToken),
  ];
}

it("lists exactly the statements about tokens", () => {
  const known = tokenSentences().map(
    (sentence) => Object.keys(TESTS).find((start) => sentence.startsWith(start)) ?? sentence,
  );

  expect(known).toEqual(Object.keys(TESTS));
});

it("cites only tests that exist", () => {
  const tests = Object.values(TESTS).filter((test) => test !== undefined);

  expect(tests.filter(([file, title]) => !read(file).includes(title))).toEqual([]);
});
