/**
 * Tests DNS and rendered files while services change and agents restart, hang or become isolated.
 */
import { Resolver } from "node:dns/promises";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";

const ours = ourProgram();
const reference = referenceProgram();
const group = new AgentGroup();
const directory = mkdtempSync(join(tmpdir(), "serf-lists-"));
const source = join(directory, "web.liquid");
const followers: RunningProgram[] = [];
const HOST = "ip-10-0-1-185.eu-west-1.compute.internal";
writeFileSync(source, "[{% for s in services.web %}{{ s.port }}{% endfor %}]");

afterEach(async () => {
  await Promise.all(followers.splice(0).map((program) => program.kill()));
  await group.close();
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const text = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");

function web(number: number, ...flags: readonly string[]): Promise<AgentProcess> {
  const tag = `-tag=service.web=${number}:passing`;
  return group.start(ours, { node: `${number}.${HOST}`, flags: ["-profile=local", tag, ...flags] });
}

/**
 * Looks up the SRV records of `web`. Returns their ports in the same format as the rendered file,
 * such as `[12]` for ports 1 and 2, or the resolver's error code.
 */
async function lookUp(port: number): Promise<string> {
  const resolver = new Resolver({ timeout: 5_000, tries: 1 });
  resolver.setServers([`127.0.0.1:${port}`]);
  return resolver.resolveSrv("_web._tcp.service.serf").then(
    (records) =>
      `[${records
        .map((record) => record.port)
        .toSorted()
        .join("")}]`,
    (error: NodeJS.ErrnoException) => error.code ?? "",
  );
}

/** Starts `serf dns` and `serf render` as sidecars of an agent. */
async function follow(agent: AgentProcess) {
  const port = await freePort();
  const [target, loaded] = [join(directory, `${port}.conf`), join(directory, `${port}.loaded`)];
  const rpc = `-rpc-addr=${agent.rpc}`;
  const template = `-template=${source}:${target}:cat ${target} >>${loaded}`;
  const dns = RunningProgram.serf(ours, ["dns", rpc, `-dns-addr=127.0.0.1:${port}`]);
  const render = RunningProgram.serf(ours, ["render", rpc, template, "-wait=50ms"]);
  followers.push(dns, render);
  return {
    dns,
    render,
    answer: () => lookUp(port),
    loaded: () => text(loaded),
    show: (list: string) =>
      until(
        `both show ${list}`,
        async () => text(loaded).endsWith(list) && (await lookUp(port)) === list,
      ),
  };
}

describe.each([ours, reference].filter((program) => program !== undefined))(
  "serf dns and serf render (agent: $name)",
  (program: Program) => {
    it("track health checks and drains, and keep their data while the agent hangs or restarts", async () => {
      const one = await web(1);
      const two = await web(2, `-join=${one.bind}`);
      const balancer = await group.start(program, {
        node: "balancer",
        flags: ["-profile=local", `-join=${one.bind}`],
      });
      const lists = await follow(balancer);
      await lists.show("[12]");

      await one.command(ours, ["tags", "-set", "service.web=1:critical"]);
      await lists.show("[2]");
      await one.command(ours, ["tags", "-set", "service.web=1:warning"]);
      await two.command(ours, ["drain", "-wait=0s"]);
      await lists.show("[1]");

      balancer.signal("SIGSTOP");
      expect(await lists.answer()).toBe("[1]");
      await lists.render.sees("has not responded for 2 s");
      expect(await lists.answer()).toBe("[1]");

      await balancer.kill();
      const { rpcPort } = balancer;
      const flags = ["-profile=local", `-retry-join=127.0.0.1:${await freePort()}`];
      const restarted = await group.start(program, { node: "restarted", flags, rpcPort });
      await Promise.all([lists.render.sees("is not ready"), lists.dns.sees("is not ready")]);
      expect(await lists.answer()).toBe("[1]");

      await restarted.command(ours, ["join", one.bind]);
      await two.command(ours, ["drain", "-off"]);
      await lists.show("[12]");
      expect(lists.loaded()).not.toContain("[]");
    });

    it("keep the last usable instance when the agent's only peer fails", async () => {
      const one = await web(1);
      const flags = ["-profile=local", `-join=${one.bind}`];
      const lists = await follow(await group.start(program, { node: "balancer", flags }));
      await lists.show("[1]");

      await one.kill();
      await Promise.all([
        lists.render.sees("may be partitioned"),
        lists.dns.sees("may be partitioned"),
      ]);
      expect(await lists.answer()).toBe("[1]");
      expect(lists.loaded()).not.toContain("[]");
    });
  },
);

describe("our agent", () => {
  it("returns SERVFAIL until it has joined another member", async () => {
    const [port, bindPort] = [await freePort(), await freePort()];
    const seeds = [`-retry-join=127.0.0.1:${bindPort}`, "-retry-interval=1s"];
    await web(1, ...seeds, `-dns-addr=127.0.0.1:${port}`);

    await until("it fails", async () => (await lookUp(port)) === "ESERVFAIL");
    await group.start(ours, { node: "seed", bindPort });

    await until("it answers", async () => (await lookUp(port)) === "[1]");
  });

  it("serves DNS after ready_timeout, but does not render files while a seed is unreachable", async () => {
    const port = await freePort();
    const [config, old] = [join(directory, "agent.json"), join(directory, "old.conf")];
    writeFileSync(config, JSON.stringify({ ready_timeout: "1s" }));
    writeFileSync(old, "[7]");
    const flags = [`-config-file=${config}`, `-retry-join=127.0.0.1:${await freePort()}`];
    const agent = await web(1, ...flags, `-dns-addr=127.0.0.1:${port}`);

    await until("it answers", async () => (await lookUp(port)) === "[1]");
    const { exitCode, stderr } = await agent.command(ours, [
      "render",
      "-once",
      `-template=${source}:${old}`,
    ]);

    expect([exitCode, text(old)]).toEqual([1, "[7]"]);
    expect(stderr).toContain("was not updated");
  });

  it("omits suspect members from DNS", async () => {
    const port = await freePort();
    const one = await web(1, `-dns-addr=127.0.0.1:${port}`, "-profile=wan");
    const two = await web(2, `-join=${one.bind}`);
    await until("both are listed", async () => (await lookUp(port)) === "[12]");

    two.signal("SIGSTOP");
    await until("one is listed", async () => (await lookUp(port)) === "[1]");

    expect((await one.members()).get(two.node)).toBe("alive");
    two.signal("SIGCONT");
    await until("both are listed again", async () => (await lookUp(port)) === "[12]");
  });
});
