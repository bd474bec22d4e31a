import { until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { queryCommand } from "../../src/commands/query.ts";
import { runCli } from "../../src/main.ts";
import { usage } from "../../src/usage.ts";
import { ack, FakeAgent, member, response } from "../support/fake-agent.ts";

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
});
afterEach(() => agent.close());

function failed(stdout: string) {
  return { exitCode: 1, stdout, stderr: "" };
}

describe("serf query (CLI specification §5.6)", () => {
  it("streams acks and responses, trims a trailing newline, and prints the totals", async () => {
    agent.answers = [ack("foo"), ack("bar"), ack("baz"), response("baz", "hi\nthere\n")];

    expect(await agent.serf(["query", "load"])).toEqual({
      exitCode: 0,
      stdout:
        "Query 'load' dispatched\nAck from 'foo'\nAck from 'bar'\nAck from 'baz'\n" +
        "Response from 'baz': hi\nthere\nTotal Acks: 3\nTotal Responses: 1\n",
      stderr: "",
    });
  });

  it("passes the name, payload, filters, relay factor and timeout to the agent", async () => {
    const words = ["-node=a", "-node=b", "-tag=dc=east", "-timeout=1500ms", "-relay-factor=0x2"];

    await agent.serf(["query", "-no-ack", ...words, "load", "1"]);

    expect(agent.asked[0]?.[1]).toMatchObject({
      name: "load",
      payload: new TextEncoder().encode("1"),
      filterNodes: ["a", "b"],
      filterTags: { dc: "(^|[ ,;])(east)($|[ ,;])" },
      ack: false,
      relayFactor: 2,
      timeoutMs: 1500,
    });
  });

  it("omits acks with -no-ack, and exits with 0 if no member responds", async () => {
    expect(await agent.serf(["query", "-no-ack", "x"])).toEqual({
      exitCode: 0,
      stdout: "Query 'x' dispatched\nTotal Responses: 0\n",
      stderr: "",
    });
  });

  it("prints JSON at the end, with the last response of each member", async () => {
    agent.answers = [
      ack("foo"),
      ack("baz"),
      response("baz", "old"),
      response("baz", "hi\nthere\n"),
    ];

    const full = await agent.serf(["query", "-format=json", "load"]);
    agent.answers = [];
    const empty = await agent.serf(["query", "-no-ack", "-format", "json", "nope"]);

    expect(full.stdout).toBe(`{
  "Acks": [
    "foo",
    "baz"
  ],
  "Responses": {
    "baz": "hi\\nthere\\n"
  }
}
`);
    expect(empty.stdout).toBe('{\n  "Acks": null,\n  "Responses": {}\n}\n');
  });

  it("preserves invalid UTF-8 with -format=base64", async () => {
    agent.answers = [response("a", Uint8Array.of(0xff, 0x00))];

    expect((await agent.serf(["query", "-format=base64", "x"])).stdout).toContain('"a": "/wA="');
    expect((await agent.serf(["query", "-format=json", "x"])).stdout).toContain(
      '"a": "\ufffd\\u0000"',
    );
  });

  it("validates tags, arguments and relay factor before connecting, and the format afterwards", async () => {
    const offline = "-rpc-addr=127.0.0.1:1";

    expect(await agent.serf(["query", offline, "-tag=bad"])).toEqual(
      failed("Error: Invalid tag: 'bad'\n"),
    );
    expect(await agent.serf(["query", offline])).toEqual(
      failed(`A query name must be specified.\n\n${usage(queryCommand)}\n`),
    );
    expect((await agent.serf(["query", offline, "a", "b", "c"])).stdout).toMatch(/^Too many/);
    for (const factor of ["9999", "-1"]) {
      expect(await agent.serf(["query", offline, "-relay-factor", factor, "x"])).toEqual(
        failed("Relay factor must be between 0 and 255\n"),
      );
    }
    expect(await agent.serf(["query", "-format=xml", "x"])).toEqual(
      failed("Invalid format: xml\n"),
    );
  });

  it("prints an error from the agent", async () => {
    agent.failure = new Error("Queries cannot contain the '_serf_' prefix");

    expect(await agent.serf(["query", "_serf_foo"])).toEqual(
      failed("Error sending query: Queries cannot contain the '_serf_' prefix\n"),
    );
  });

  it("exits with 1 on Ctrl-C, without printing totals", async () => {
    agent.answers = [ack("foo")];
    agent.queryEnds = new Promise(() => {});
    const terminal = agent.terminal();
    const running = runCli(["query", "x"], terminal);
    await until("an ack", () => terminal.stdout.includes("Ack from 'foo'"));

    terminal.pressInterrupt();

    expect(await running).toBe(1);
    expect(terminal.stdout).toBe("Query 'x' dispatched\nAck from 'foo'\n");
  });

  it("prints partial totals and exits with 1 when the agent disconnects", async () => {
    agent.answers = [ack("foo")];
    agent.queryEnds = new Promise(() => {});
    const terminal = agent.terminal();
    const running = runCli(["query", "x"], terminal);
    await until("an ack", () => terminal.stdout.includes("Ack from 'foo'"));

    await agent.close();

    expect(await running).toBe(1);
    expect(terminal.stdout).toMatch(
      /Total Acks: 1\nTotal Responses: 0\nResponses may be missing: Error sending query: .+\n$/,
    );
  });

  it("shows progress on a terminal, and erases it at the end", async () => {
    agent.answers = [ack("foo")];

    const { stdout } = await agent.serf(["query", "x"], { isInteractive: true });

    expect(stdout).toBe(
      "Query 'x' dispatched\n" +
        "Ack from 'foo'\n" +
        "\u001b[2m1 acks, 0 responses so far; press Ctrl-C to stop\u001b[0m\n" +
        "\u001b[1A\r\u001b[JTotal Acks: 1\n" +
        "Total Responses: 0\n",
    );
  });
});

describe("a plain tag filter of serf query", () => {
  beforeEach(() => {
    agent.memberList = [
      { ...member("exact"), tags: { dc: "us-east", role: "web" } },
      { ...member("listed"), tags: { dc: "eu,us-east", role: "web" } },
      { ...member("web-1"), tags: { dc: "us-east-1", role: "web" } },
      { ...member("db-1"), tags: { dc: "old-us-east", role: "db" } },
      { ...member("gone"), tags: { dc: "us-east-2", role: "web" }, status: "left" },
    ];
  });

  it.each([
    ["-tag=dc=us-east", "db-1, web-1"],
    ["-tag=dc=us-east -tag=role=^web", "web-1"],
    ["-tag=dc=us-east -node=exact -node=db-1", "db-1"],
    ["-tag=dc=us.east|eu -format=json", "db-1, web-1"],
    ["-tag=dc=^us-east$", undefined],
    ["-tag=role=db", undefined],
    ["-tag=dc=us-east -tag=role=[", undefined],
  ])("warns about the live members that %s matches only in part", async (flags, names) => {
    const { exitCode, stderr } = await agent.serf(["query", ...flags.split(" "), "load"]);

    expect([exitCode, /value of (.*), so the query did not run/.exec(stderr)?.[1]]).toEqual([
      0,
      names,
    ]);
  });

  it("does not warn about a member that ran the query, and has since changed its tag", async () => {
    agent.answers = [ack("web-1"), response("db-1", "")];

    expect((await agent.serf(["query", "-tag=dc=us-east", "move"])).stderr).toBe("");
  });

  it("must not be empty", async () => {
    const { exitCode, stdout } = await agent.serf(["query", "-tag=env=", "load"]);

    expect([exitCode, agent.asked]).toEqual([1, []]);
    expect(stdout).toContain('the filter for the tag "env" is empty: give a value');
  });
});
