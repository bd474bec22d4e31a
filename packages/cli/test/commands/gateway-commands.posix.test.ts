import { Resolver } from "node:dns/promises";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { overviewLines } from "../../src/commands/top.ts";
import { runCli } from "../../src/main.ts";
import { FakeAgent, member } from "../support/fake-agent.ts";
import { type RealAgent, realAgent } from "../support/real-agent.ts";

const authorized = { environment: { SERF_RPC_AUTH: "secret" } };

/** Starts the member `b`, which requires a token and has one instance of `web`. */
function webAgent(): Promise<RealAgent> {
  const services = [{ name: "web", id: "blue", port: 80, weight: 7 }];
  return realAgent("b", { services }, { token: "secret" });
}

it("serf top follows the agent's services and events, and exits on Ctrl-C", async () => {
  const agent = await webAgent();
  const terminal = agent.terminal({ ...authorized, isInteractive: true });
  const ends = runCli(["top"], terminal);
  await until("the overview is shown", () => terminal.stdout.includes("web 1/1"));

  await agent.agent.services.drain();

  await until("the drain is shown", () => terminal.stdout.includes("web 0/1"));
  await agent.serf(["event", "deploy"], authorized);
  await until("the event is shown", () => terminal.stdout.includes("user  deploy"));
  terminal.pressInterrupt();
  expect(await ends).toBe(0);
});

describe("serf top with HashiCorp Serf's agent", () => {
  let agent: FakeAgent;
  beforeEach(async () => {
    agent = await FakeAgent.start("secret");
    agent.memberList = [member("b", { tags: { role: "web" } }), member("a", { status: "failed" })];
    agent.statsGroups = { agent: { name: "b" }, serf: { health_score: "2", intent_queue: "7" } };
    return () => agent.close();
  });

  it("shows members with problems first, and prints once if the output is not a terminal", async () => {
    const { exitCode, stdout } = await agent.serf(["top"], authorized);

    expect(exitCode).toBe(0);
    expect(stdout.split("\n")).toEqual([
      "Services web 1/1",
      "Members  1 alive, 1 failed, 0 leaving, 0 left",
      "Agent    b, degraded (health score 2)",
      "Queues   intent 7, event 0, query 0",
      "",
      "NAME  ADDRESS          STATUS  RTT  TAGS",
      "a     127.0.0.1:21000  failed  -    ",
      "b     127.0.0.1:21000  alive   -    role=web",
      "",
    ]);
  });

  it("does not show an agent as healthy if it is not ready", () => {
    const missingMembers = [{ name: "a", address: "10.0.0.1:7946" }];
    const readiness = { isReady: false, reason: "it has met nobody", missingMembers } as never;
    const overview = { stats: { agent: { name: "b" } }, members: [], rttMs: new Map(), events: [] };

    expect(
      overviewLines({ ...overview, readiness }, { terminal: agent.terminal() }).slice(0, 2),
    ).toEqual([
      "Members  0 alive, 0 failed, 0 leaving, 0 left, 1 missing",
      "Agent    b, not ready: it has met nobody",
    ]);
  });

  it("lists the least healthy services first", async () => {
    const tags = (cache: string) => ({
      "service.api": "80:passing",
      "service.cache": `81:${cache}`,
      "service.web": "82:critical",
    });
    agent.memberList = [
      member("a", { tags: tags("critical") }),
      member("b", { tags: tags("passing") }),
      member("c", { status: "left", tags: { "service.old": "83:passing" } }),
    ];

    const { stdout } = await agent.serf(["top"], authorized);

    expect(stdout.split("\n")[0]).toBe("Services web 0/2, cache 1/2, api 2/2, old 0/0");
  });

  it("shows that a held instance receives traffic as a last resort", async () => {
    const tags = { "service.web": "80:critical", "serf.withheld": "web:held" };
    agent.memberList = [member("b", { tags })];

    const [first, second, third] = (await agent.serf(["top"], authorized)).stdout.split("\n");

    expect(first).toBe("Services web 0/1");
    expect(second).toMatch(/web uses its last resort: instances that are held/);
    expect(third).toMatch(/web {2}b {2}127.0.0.1:80 {2}held {2}gets traffic/);
  });

  it("escapes control characters in names, and exits on Ctrl-C", async () => {
    agent.memberList = [member("x\u001b[2J\ny")];
    const terminal = agent.terminal({ ...authorized, isInteractive: true });

    const ends = runCli(["top"], terminal);
    await until("the overview is shown", () => terminal.stdout.includes("Press q to exit"));
    terminal.pressInterrupt();

    expect(await ends).toBe(0);
    expect(terminal.stdout).toContain("x\\x1b[2J y");
  });
});

describe("serf ui and serf dns", () => {
  let agent: RealAgent;
  beforeEach(async () => {
    agent = await webAgent();
  });

  it("serf dns prints its address, resolves the agent's services, and exits on Ctrl-C", async () => {
    const terminal = agent.terminal(authorized);
    const ends = runCli(["dns", "-dns-addr=127.0.0.1:0"], terminal);
    await until("the address is printed", () => terminal.stdout.includes("DNS for"));
    const resolver = new Resolver();
    resolver.setServers([terminal.stdout.trim().split(" ").at(-1) ?? ""]);

    await expect
      .poll(() => resolver.resolveSrv("web.service.serf."))
      .toMatchObject([{ port: 80, weight: 7 }]);

    terminal.pressInterrupt();
    expect(await ends).toBe(0);
  });

  it("serf ui prints its address, requires the agent's token, and exits on Ctrl-C", async () => {
    const terminal = agent.terminal(authorized);

    const ends = runCli(["ui", "-http-addr=127.0.0.1:0"], terminal);
    await until("the link is printed", () => terminal.stdout.endsWith("/ui/\n"));
    const members = new URL("../v1/members", terminal.stdout.trim());
    const [without, withToken] = [
      await fetch(members),
      await fetch(members, { headers: { authorization: "Bearer secret" } }),
    ];
    terminal.pressInterrupt();

    expect([without.status, withToken.status, await ends]).toEqual([401, 200, 0]);
  });

  it.each([
    [["ui", "-http-addr=x:y"], "not a valid listen address"],
    [["dns", "-dns-addr=127.0.0.1:0", "-dns-domain=a..b"], "not a valid domain"],
    [["dns", "-dns-addr=127.0.0.1:0", "-dns-ttl=soon"], "flag -dns-ttl"],
    [["dns", "-dns-addr=127.0.0.1:0", "-dns-a-record-limit=-1"], "0 for no limit, got -1"],
  ])("reject the invalid arguments %j", async (words, text) => {
    const { exitCode, stdout } = await agent.serf(words, authorized);

    expect([exitCode, stdout]).toEqual([1, expect.stringContaining(text)]);
  });

  it("fail to start if authentication with the agent fails", async () => {
    const { exitCode, stdout } = await agent.serf(["ui", "-http-addr=127.0.0.1:0"]);

    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("rejected the connection")]);
  });
});

describe("serf render", () => {
  let agent: RealAgent;
  let directory: string;
  const source = (): string => join(directory, "in");
  const target = (): string => join(directory, "out");
  beforeEach(async () => {
    agent = await webAgent();
    directory = mkdtempSync(join(tmpdir(), "gateway-commands-"));
    writeFileSync(source(), "{% for s in services.web %}{{ s.id }} {{ s.weight }}\n{% endfor %}");
    return () => rmSync(directory, { recursive: true, force: true });
  });

  it("writes a file, and runs the command only after a change", async () => {
    const command = `echo done >>${join(directory, "log")}`;
    const words = ["render", "-once", `-template=${source()}:${target()}:${command}`];

    expect((await agent.serf(words, authorized)).exitCode).toBe(0);
    expect((await agent.serf(words, authorized)).exitCode).toBe(0);

    expect(readFileSync(target(), "utf8")).toBe("blue 7\n");
    expect(readFileSync(join(directory, "log"), "utf8")).toBe("done\n");
  });

  it("renders the members of HashiCorp Serf's agent", async () => {
    const fake = await FakeAgent.start();
    onTestFinished(() => fake.close());
    fake.memberList = [member("b"), member("a", { status: "failed" })];
    fake.statsGroups = { agent: { name: "b" } };
    writeFileSync(source(), "{% for m in members %}{{ m.name }} {{ m.status }}\n{% endfor %}");

    const { stdout } = await fake.serf(["render", "-dry", `-template=${source()}:${target()}`]);

    expect(stdout).toBe(`> ${target()}\na failed\nb alive\n\n`);
  });

  it("reads a UTF-16 template, as saved by PowerShell", async () => {
    const text = Buffer.from("\ufeff{{ members.size }}", "utf16le");
    writeFileSync(source(), text);

    const words = ["render", "-dry", `-template=${source()}:${target()}`];

    expect((await agent.serf(words, authorized)).stdout).toBe(`> ${target()}\n1\n`);
  });

  it("prints the rendered output and writes no file with -dry", async () => {
    const words = ["render", "-dry", `-template=${source()}:${target()}`];

    const { stdout } = await agent.serf(words, authorized);

    expect(stdout).toBe(`> ${target()}\nblue 7\n\n`);
    expect(() => readFileSync(target())).toThrow(/ENOENT/);
  });

  it.each([
    [[], "At least one -template"],
    [["-template=onlyone"], "expected IN:OUT"],
    [["-template=/nowhere/in:out"], "/nowhere/in"],
    [["-template=in:out", "-wait=5s:1s"], "-wait=5s:1s: expected MIN:MAX"],
  ])("rejects the invalid arguments %j", async (words, text) => {
    const { exitCode, stdout } = await agent.serf(["render", ...words], authorized);

    expect([exitCode, stdout]).toEqual([1, expect.stringContaining(text)]);
  });

  it("writes no file if the agent is unreachable", async () => {
    await agent.agent.close();

    const { exitCode } = await agent.serf(["render", "-once", `-template=${source()}:${target()}`]);

    expect(exitCode).toBe(1);
    expect(() => readFileSync(target())).toThrow(/ENOENT/);
  });
});
