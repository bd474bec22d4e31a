import { execFileSync } from "node:child_process";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { until } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { Machine } from "../support/agent-process.ts";

/** Runs until the test creates the file `go`, or removes the directory. */
const WAIT =
  "echo begin >>steps; while [ -e token -a ! -e go ]; do sleep 0.05; done; echo out; echo end >>steps";

async function withRunningHandler() {
  const machine = new Machine({
    event_handlers: [`user,member-leave=${WAIT}`, "member-leave=cut -f1 >left"],
  });
  const agent = await machine.start();
  await agent.client.userEvent("deploy", "", { coalesce: false });
  await until("the handler runs", () => machine.read("steps") !== "");
  return { machine, agent };
}

/** Starts an agent whose `member-leave` handler is running `script` for a peer that has left. */
async function afterPeerLeft(script: string) {
  const event_handlers = [`member-leave=cut -f1 >>left; ${script}`];
  const machine = new Machine({ event_handlers, coalesce_delay: "50ms" });
  const agent = await machine.start();
  const start_join = (await agent.client.members()).map((each) => `${each.address}:${each.port}`);
  const peer = await new Machine({ start_join }).start("-node=peer");
  await agent.prints("EventMemberJoin: peer");
  await peer.client.leave();
  await until("the handler runs", () => machine.read("left") !== "");
  return { machine, agent };
}

describe("stopping the agent", () => {
  it("after a leave waits for its member-leave handler with RPC open, despite a first signal", async () => {
    const machine = new Machine({ event_handlers: [`member-leave=cut -f1 >left; ${WAIT}`] });
    const agent = await machine.start();

    const left = agent.client.leave();
    await agent.prints("Waiting up to");
    agent.child.kill("SIGTERM");
    agent.child.kill("SIGUSR1");
    await agent.prints("serf-agent.serf.member.join");
    expect(await (await agent.connect()).members()).toMatchObject([{ status: "left" }]);
    machine.write("go", "");

    await left;
    expect(await agent.ended).toBe(0);
    expect([machine.read("steps"), machine.read("left")]).toEqual(["begin\nend\n", "foo\n"]);
  });

  it("after a leave closes RPC before a busy script ends, and skips its member-leave run", async () => {
    const { machine, agent } = await withRunningHandler();
    await agent.client.userEvent("queued", "", { coalesce: false });

    await agent.client.leave();
    await agent.client.closed;
    machine.write("go", "");

    expect(await agent.ended).toBe(0);
    expect([machine.read("steps"), machine.read("left")]).toEqual([
      "begin\nend\n".repeat(2),
      "foo\n",
    ]);
    expect(agent.output()).toContain("will miss a member-leave event");
  });

  it("responds to a repeated leave while a handler that may have sent it still runs", async () => {
    const machine = new Machine({
      event_handlers: [
        `user=${WAIT}`,
        "member-leave=while [ -e token -a ! -s steps ]; do sleep 0.05; done",
      ],
    });
    const agent = await machine.start();
    const second = await agent.connect();
    const left = agent.client.leave();
    await agent.prints("Waiting up to");
    await second.userEvent("restart", "", { coalesce: false });
    await until("the handler runs", () => machine.read("steps") !== "");

    await Promise.all([left, second.leave()]);
    machine.write("go", "");

    expect(await agent.ended).toBe(0);
    expect(agent.output()).not.toContain("is still running");
  });

  it("keeps waiting for its member-leave handler despite a repeated leave", async () => {
    const machine = new Machine({ event_handlers: ["member-leave=sleep 3; echo end >steps"] });
    const agent = await machine.start();
    const second = await agent.connect();
    const left = agent.client.leave();
    await agent.prints("Waiting up to");

    await Promise.all([left, second.leave()]);

    expect(machine.read("steps")).toBe("end\n");
  });

  it("on SIGINT handles its own leave after a slow run for a peer's leave", async () => {
    const { machine, agent } = await afterPeerLeft("grep -q foo left || sleep 4");

    agent.child.kill("SIGINT");

    expect(await agent.ended).toBe(0);
    expect(machine.read("left")).toBe("peer\nfoo\n");
  });

  it("responds to a leave while a run for a peer's leave, which may have sent it, continues", async () => {
    const { machine, agent } = await afterPeerLeft(WAIT);

    await agent.client.leave();
    machine.write("go", "");

    expect(await agent.ended).toBe(0);
    expect(agent.output()).not.toContain("is still running");
  });

  it("has closed its ports when it responds to a leave", async () => {
    const agent = await new Machine({ snapshot_path: "snapshot" }).start();

    await agent.client.leave();

    await expect(agent.connect()).rejects.toThrow("connection refused");
    expect(await agent.ended).toBe(0);
  });

  it("exits with 0 if a member-leave handler outlasts the leave's own timeout", async () => {
    const machine = new Machine({
      broadcast_timeout: "1s",
      event_handlers: [`member-leave=${WAIT}`],
    });
    const agent = await machine.start();

    expect(await agent.stop("SIGINT")).toBe(0);
    expect(agent.output()).toContain("is still running");
  });

  it("without a leave logs a running handler, and does not wait for it", async () => {
    const { agent } = await withRunningHandler();

    expect(await agent.stop("SIGTERM")).toBe(1);
    expect(agent.output()).toContain("is still running");
    expect(agent.output()).not.toContain("Waiting up to");
  });

  it("ends on a second signal while the disk hangs", async () => {
    const config = { snapshot_path: "snapshot", services: ["web:1"] };
    const machine = new Machine(config, { needsDiskFaults: true });
    const agent = await machine.start();
    execFileSync("mkfifo", ["pipe"], { cwd: machine.directory });
    machine.write("fault", "hung");
    const drained = agent.client.services.drain().catch(() => "unknown");
    await agent.prints("Drain started");

    agent.child.kill("SIGTERM");
    await agent.prints("Caught signal");

    expect(await agent.stop("SIGTERM")).toBe("SIGKILL");
    expect(await drained).toBe("unknown");
    expect(agent.output()).toContain("before the agent's files were saved");
  });

  it.each([
    ["SIGINT", 0],
    ["SIGTERM", 1],
  ] as const)(
    "on %s keeps the exit code %i while a reload waits for the disk",
    async (signal, code) => {
      const machine = new Machine({});
      const agent = await machine.start();
      execFileSync("mkfifo", ["pipe"], { cwd: machine.directory });
      machine.write("agent.json", { services_token_file: "pipe" });
      agent.child.kill("SIGHUP");
      // Opening the pipe succeeds once the agent has opened it too. Its read then blocks.
      const writer = await open(join(machine.directory, "pipe"), "w");
      onTestFinished(() => writer.close());
      expect(await agent.client.members()).toHaveLength(1);

      expect(await agent.stop(signal)).toBe(code);
    },
  );

  it("during the first health check never starts the member", async () => {
    const check = { script: `kill $PPID; ${WAIT}`, timeout: "1m" };
    const agent = new Machine({ services: [{ name: "web", port: 80, check }] }).spawn();

    expect(await agent.ended).toBe(1);
    expect(agent.output()).toContain("Startup was interrupted");
    expect(agent.output()).not.toContain("EventMemberJoin");
  });
});

it("withholds only the instance whose check hangs, at startup and on a reload", async () => {
  const service = (name: string, script: string) => ({
    name,
    port: 80,
    check: { script, timeout: "1m" },
  });
  const machine = new Machine({ services: [service("api", WAIT), service("web", "true")] });
  const { client } = await machine.start();
  const tags = async () => (await client.stats())["tags"];
  await expect.poll(tags).toEqual({ "service.web": "80:passing" });

  machine.write("agent.json", { services: [service("api", WAIT), service("web", WAIT)] });
  expect(await client.reload()).toMatchObject({ faults: [], reloadedKeys: ["services"] });
  expect(await tags()).toEqual({ "service.web": "80:passing" });

  machine.write("go", "");
  await until("the first result", async () => (await tags())?.["service.api"] === "80:passing");
});
