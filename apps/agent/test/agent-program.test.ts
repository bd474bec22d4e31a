import { type AddressInfo, createServer } from "node:net";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Agent } from "@x/agent";
import { connectRpc } from "@x/agent/rpc-client";
import { freePort, until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { runAgentProgram } from "../src/agent-program.ts";
import { FakeWorld } from "./support/fake-world.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "agent-program-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

function file(name: string, content: string): string {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

const words = ["-node=foo", "-bind=127.0.0.1:", "-rpc-addr=127.0.0.1:0", "-profile=local"];

async function runExpectingFailure(...more: string[]): Promise<FakeWorld> {
  const world = new FakeWorld();
  expect(await runAgentProgram([...words, ...more], world)).toBe(1);
  return world;
}

describe("runAgentProgram", () => {
  it.each(["-role", "-tag", "-protocol", "-bind", "-retry-interval", "-config-file"])(
    "does not start if %s takes -encrypt as its value, and does not print the key",
    async (flag) => {
      const key = "BsR2BNqtUt1BRwYVNnc6fw==";

      const { stdout, stderr } = await runExpectingFailure(flag, `-encrypt=${key}`);

      expect(stdout + stderr).toMatch(
        new RegExp(`${flag} (?:has no value|takes the following -encrypt as its value)`),
      );
      expect(stdout + stderr).not.toContain(key.slice(0, 8));
    },
  );

  it("names the missing value of a flag that cannot be parsed", async () => {
    const { stderr } = await runExpectingFailure("-protocol", "-rejoin");

    expect(stderr).toContain("Warning: -protocol takes the following -rejoin as its value");
  });

  it("exits with 0 after a leave on a full disk, so that a supervisor does not restart it", async () => {
    const close = Reflect.get(Agent.prototype, "close") as (this: Agent) => Promise<void>;
    const spy = vi.spyOn(Agent.prototype, "close").mockImplementation(async function (
      this: Agent,
    ): Promise<void> {
      await close.call(this);
      throw Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC" });
    });
    const world = new FakeWorld();
    const running = runAgentProgram(words, world);
    await world.prints("EventMemberJoin: foo");

    world.send("SIGINT");

    expect(await running).toBe(0);
    spy.mockRestore();
    expect(world.stdout).toContain("==> Error shutting down: no space left on device\n");
  });

  it("prints the recorded startup output, and leaves with exit code 0 on SIGINT (agent specification §3, §7)", async () => {
    const world = new FakeWorld();
    const running = runAgentProgram(words, world);
    await world.prints("EventMemberJoin: foo");

    world.send("SIGINT");

    expect(await running).toBe(0);
    expect(world.stderr).toBe("");
    expect(
      world.stdout
        .replaceAll(/\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d/g, "TIME")
        .replace(/(RPC addr: '127\.0\.0\.1:)[1-9]\d*/, "$1PORT")
        .split("\n"),
    ).toEqual([
      "==> Starting Serf agent...",
      "==> Starting Serf agent RPC...",
      "==> Serf agent running!",
      "                      Node name: 'foo'",
      "                      Bind addr: '127.0.0.1:0'",
      "                       RPC addr: '127.0.0.1:PORT'",
      "                      Encrypted: false",
      "                       Snapshot: false",
      "                        Profile: local",
      "    Message Compression Enabled: true",
      "",
      "==> Log data will now stream in as it occurs:",
      "",
      "    TIME [INFO] agent: Serf agent starting",
      "    TIME [INFO] serf: EventMemberJoin: foo 127.0.0.1",
      "==> Caught signal: interrupt",
      "==> Gracefully shutting down agent...",
      "    TIME [INFO] agent: requesting graceful leave from Serf",
      "    TIME [INFO] serf: EventMemberLeave: foo 127.0.0.1",
      "    TIME [INFO] agent: Received event: member-leave",
      "    TIME [INFO] agent: requesting serf shutdown",
      "    TIME [INFO] agent: shutdown complete",
      "",
    ]);
  });

  it("exits immediately with 1 on SIGTERM or on a second signal", async () => {
    const first = new FakeWorld();
    const terminated = runAgentProgram(words, first);
    await first.prints("EventMemberJoin: foo");
    first.send("SIGTERM");

    expect(await terminated).toBe(1);
    expect(first.stdout).toContain("==> Caught signal: terminated\n");
    expect(first.stdout).toContain("[WARN] serf: Shutdown without a Leave");

    const second = new FakeWorld();
    const impatient = runAgentProgram(words, second);
    await second.prints("EventMemberJoin: foo");
    second.send("SIGINT");
    second.send("SIGTERM");

    expect(await impatient).toBe(1);
    expect(second.stdout).toContain("==> Gracefully shutting down agent...\n");
    expect(second.stdout).not.toContain("Caught signal: terminated");
  });

  it("reloads on SIGHUP, and survives an invalid log level or configuration file", async () => {
    const path = file("a.json", '{"log_level": "DEBUG"}');
    const world = new FakeWorld();
    const running = runAgentProgram([...words, `-config-file=${path}`], world);
    await world.prints("EventMemberJoin: foo");

    writeFileSync(path, '{"log_level": "LOUD", "leave_on_terminate": true}');
    world.send("SIGHUP");
    await world.prints("Invalid log level: LOUD");
    writeFileSync(path, '{"bogus": 1}');
    world.send("SIGHUP");
    await world.prints("==> Failed to reload configs");
    world.send("SIGUSR1");
    await world.prints("serf-agent.serf.member.join");
    world.send("SIGTERM");

    // Exit code 0 shows that `leave_on_terminate` was applied despite the invalid log level.
    expect(await running).toBe(0);
    expect(world.stdout).toContain(
      "==> Caught signal: hangup\n==> Reloading configuration...\n==> Invalid log level: LOUD.",
    );
  });

  it("prints flag errors to standard error and other errors to standard output (§2)", async () => {
    const flag = await runExpectingFailure("-bogus");
    const misspelt = await runExpectingFailure("-bnd=127.0.0.1");
    const errors = await runExpectingFailure("-profile=x", "-log-level=y");

    expect([flag.stderr, flag.stdout]).toEqual([
      "flag provided but not defined: -bogus\n",
      "==> Usage: serf agent [options]\n",
    ]);
    expect(misspelt.stderr).toContain('There is no flag "-bnd". Did you mean "-bind"?\n');
    expect([errors.stderr, errors.stdout]).toEqual([
      "",
      "==> Invalid log level: Y. Valid log levels are: [TRACE DEBUG INFO WARN ERR] (flag -log-level)\n" +
        "==> Unknown profile: x. Valid profiles are: [lan wan local] (flag -profile)\n",
    ]);
  });

  it("prints the buffered log when startup fails", async () => {
    const join = await runExpectingFailure("-join=127.0.0.1:1");
    const ring = await runExpectingFailure(`-keyring-file=${file("ring.json", "[]")}`);

    expect(join.stdout).toContain("==> 1 error occurred:\n\t* Failed to join 127.0.0.1:1: ");
    expect(join.stdout).toContain("[INFO] agent: joining: [127.0.0.1:1] replay: false");
    expect(ring.stdout).toMatch(
      /^==> Starting Serf agent...\n==> Failed to setup the Serf agent: Keyring file contains no keys: .*ring.json\n$/,
    );
  });

  it("can be interrupted during the initial join", async () => {
    // This server accepts connections but never responds.
    const silent = createServer((socket) => socket.on("error", () => {}));
    await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
    const { port } = silent.address() as AddressInfo;
    const world = new FakeWorld();
    const running = runAgentProgram([...words, "-profile=lan", `-join=127.0.0.1:${port}`], world);
    await world.prints("==> Joining cluster...");

    world.send("SIGINT");

    expect(await running).toBe(1);
    expect(world.stdout).not.toContain("Log data will now stream in");
    silent.close();
  });

  it("leaves gracefully if it is interrupted after one of its seeds has responded", async () => {
    const silent = createServer((socket) => socket.on("error", () => {}));
    await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
    const { port } = silent.address() as AddressInfo;
    const [bind, address] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const [seedWorld, world] = [new FakeWorld(), new FakeWorld()];
    const seed = runAgentProgram([...words, "-node=seed", `-bind=${bind}`], seedWorld);
    await seedWorld.prints("Log data will now");
    const joins = [`-join=${bind}`, `-join=127.0.0.1:${port}`];
    const running = runAgentProgram(
      [...words, "-profile=lan", `-rpc-addr=${address}`, ...joins],
      world,
    );
    await world.prints("==> Joining cluster...");
    await using client = await connectRpc({ address });
    await until(async () => (await client.members()).length === 2);

    world.send("SIGINT");

    expect(await running).toBe(0);
    await seedWorld.prints("EventMemberLeave: foo");
    expect(world.stdout).not.toContain("-join makes one attempt");
    seedWorld.send("SIGTERM");
    await seed;
    silent.close();
  });

  it("fails to start if the token file is missing or empty", async () => {
    const empty = file("token", "\n");
    const withEmpty = file("a.json", JSON.stringify({ rpc_auth_file: empty }));
    const missing = join(directory, "missing");

    expect((await runExpectingFailure(`-config-file=${withEmpty}`)).stdout).toBe(
      `==> Error reading '${empty}': the file contains no token (key 'rpc_auth_file' in '${withEmpty}')\n`,
    );
    expect((await runExpectingFailure(`-rpc-auth-file=${missing}`)).stdout).toBe(
      `==> Error reading '${missing}': open ${missing}: no such file or directory (flag -rpc-auth-file)\n`,
    );
  });

  it.each(["-config-file", "-tags-file", "-keyring-file", "-rpc-auth-file"])(
    "rejects an oversized file for %s",
    async (flag) => {
      const path = file("large", "");
      truncateSync(path, 600 * 2 ** 20);

      expect((await runExpectingFailure(`${flag}=${path}`)).stdout).toContain(
        `open ${path}: the file exceeds the limit of 16 MiB`,
      );
    },
  );

  it("reports where a value was set if it causes a startup error", async () => {
    const path = file("a.json", '{"protocol": 9}');
    const missing = join(directory, "no", "snap");

    expect((await runExpectingFailure(`-config-file=${path}`)).stdout).toContain(
      `Protocol version '9' too high. Must be in range: [2, 5] (key 'protocol' in '${path}')\n`,
    );
    expect((await runExpectingFailure(`-snapshot=${missing}`)).stdout).toContain(
      `open ${missing}: no such file or directory (flag -snapshot)\n`,
    );
  });

  it("joins the members of a corrected retry_join after a reload", async () => {
    const seed = new FakeWorld();
    const address = `127.0.0.1:${await freePort()}`;
    const seedRunning = runAgentProgram([...words, "-node=seed", `-bind=${address}`], seed);
    await seed.prints("EventMemberJoin: seed");
    const path = file("a.json", '{"retry_join": ["127.0.0.1:1"], "retry_interval": "1s"}');
    const world = new FakeWorld();
    const running = runAgentProgram([...words, `-config-file=${path}`, "-retry-max=1"], world);
    await world.prints("Join failed");

    writeFileSync(path, JSON.stringify({ retry_join: [address] }));
    world.send("SIGHUP");
    await world.prints("EventMemberJoin: seed");
    world.send("SIGINT");
    seed.send("SIGINT");

    expect(await running).toBe(0);
    expect(await seedRunning).toBe(0);
    expect(world.stdout).not.toContain("maximum retry join attempts made");
  });

  it("suggests a fix after losing a name conflict", async () => {
    const port = await freePort();
    const [first, old, renewed] = [new FakeWorld(), new FakeWorld(), new FakeWorld()];
    const join = `-join=127.0.0.1:${port}`;
    const programs = [runAgentProgram([...words, `-bind=127.0.0.1:${port}`], first)];
    await first.prints("Serf agent running");
    programs.push(runAgentProgram([...words, "-node=bar", join], old));
    await first.prints("EventMemberJoin: bar");

    const code = await runAgentProgram([...words, "-node=bar", join], renewed);
    for (const world of [first, old]) world.send("SIGINT");
    await Promise.all(programs);

    expect(code).toBe(1);
    expect(renewed.stdout).toContain("Stop that member, or choose a unique -node name");
  });

  it("exits with 1 when the join retries are exhausted", async () => {
    const world = await runExpectingFailure(
      "-retry-join=127.0.0.1:1",
      "-retry-interval=1s",
      "-retry-max=1",
    );

    expect(world.stdout).toContain("[ERR] agent: maximum retry join attempts made, exiting");
    expect(world.stdout.match(/Joining cluster\.\.\.\(replay: false\)/g)).toHaveLength(2);
  });
});
