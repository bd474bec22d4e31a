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

const CONTROL = tokens(
  "the RPC token can access keys and trigger handlers over RPC and HTTP, and stop the agent",
);
const PRIVATE_RPC = inFile("tools/interop/test/gateway-access.long")(
  "rejects unauthenticated keyring requests if RPC is disabled or uses a Unix socket",
);
const SHOWN = tokens(
  "the read and services tokens can see members, tags, events, check output and seed addresses",
);
const HANDLERS = tokens(
  "cannot trigger catch-all query handlers on our agent, unlike on HashiCorp Serf",
);
const ENVIRONMENT = instances("gets the RPC address and token");
const WARNING = inFile("packages/agent/test/node/agent")("logs security warnings at startup");
const SOCKET = inFile("packages/agent/test/node/rpc-unix-socket")(
  "serves clients and sets the file mode for %j",
);
const OWN_SERVICES = tokens("allows registration, heartbeats, drains and reads over RPC");
const ANY_ADDRESS = tokens(
  "cannot redirect a check's secret header to another address through any API",
);
const FILES = inFile("packages/cli/test/agent-connection")(
  "reads the token from a flag, file or variable, and both prefers and hides the flag",
);

/**
 * The test that backs each statement, keyed by the statement's opening words. The value is
 * `undefined` for statements that only give advice and so need no test.
 */
const TESTS: Readonly<Record<string, Test | undefined>> = {
  "RPC port": inFile("tools/interop/test/agent-start.long")(
    "reads the RPC token from a file in both the agent and the CLI",
  ),
  "HTTP API and dashboard": server("does not listen at %s with the tokens"),
  "Cross-site requests are rejected": access("is rejected from a foreign origin: %j"),
  "Consul-compatible API": consul(
    "rejects foreign origins and hosts, and accepts a token in every supported location",
  ),
  "Three endpoints need no token": consul(
    "serves three endpoints without a valid token, and never blocks on them",
  ),
  "Writes are limited to": consul(
    "rejects %s %s regardless of the token, and logs the rejection once",
  ),
  "Access to the RPC port gives": CONTROL,
  "A client can read and change": CONTROL,
  "Without a token, every local user": WARNING,
  "A Unix socket restricts": SOCKET,
  "If a TCP port has no token": WARNING,
  "The HTTP port gives the same": CONTROL,
  "Without a token, it is open": server(
    "warns at startup if it is less restricted than the RPC server",
  ),
  "This is true even if": PRIVATE_RPC,
  "In that configuration only the key": PRIVATE_RPC,
  "Give Prometheus and dashboards": undefined,
  "The read token can see": SHOWN,
  "It cannot see encryption keys": secrets(
    "appears in no HTTP response of the %s without the full token",
  ),
  "The standard output of an `exec:`": SHOWN,
  "Clients with the read token cannot": readers(
    "cannot use the reserved streams, and can reuse the slots that it frees",
  ),
  "`/readyz` needs no token": access("are needed for everything but the health requests"),
  "It explains why an agent is not ready": readers(
    "sees why the agent is not ready, without paths or addresses",
  ),
  "Give the services token": undefined,
  "It adds to the read token": OWN_SERVICES,
  "Its holder can therefore announce": ANY_ADDRESS,
  "It cannot access keys": tokens(
    "denies access to keys, membership changes, events and the log (CLI: $name)",
  ),
  "The services token can send": HANDLERS,
  "Our agents deliver these queries": HANDLERS,
  "On HashiCorp Serf agents": HANDLERS,
  "The same applies to an application": HANDLERS,
  "Restrict such handlers": undefined,
  "The services token cannot change": ANY_ADDRESS,
  "However, if the token has": inFile("packages/services/test/member/registrations")(
    "cannot redirect a secret through any sequence of changes",
  ),
  "Deregister the moved instance": undefined,
  "Every member can read a check": SHOWN,
  "Make sure that check scripts": undefined,
  "Script checks can be defined only": instances("are all rejected if the request is invalid (%#)"),
  "Anyone who can register a service": ANY_ADDRESS,
  "Pass keys and tokens in files": FILES,
  "Checks and handlers receive the RPC token": ENVIRONMENT,
  "Replace the RPC token": undefined,
  "Like check scripts, they receive": ENVIRONMENT,
  "If a command mistakes a name": inFile("packages/cli/test/agent-connection")(
    "defaults to a script's parent agent, and never sends that agent's token elsewhere",
  ),
};

/**
 * Returns the sentences of SECURITY.md that mention tokens. In the first section, it returns all
 * sentences of any paragraph or list that mentions tokens.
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
