/**
 * Checks that our agent logs the same lines, at the same levels, as HashiCorp Serf, because
 * operators search for them. Each scenario runs once with each implementation.
 */
import { createSocket } from "node:dgram";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join as joinPath } from "node:path";
import { freePort, until } from "@x/test-support";
import { afterAll, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess, runCommand } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const programs = [ourProgram(), referenceProgram()].filter((program) => program !== undefined);
const directory = mkdtempSync(joinPath(tmpdir(), "log-lines-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const firstKey = "6TT/jqsMbQKNl8nFsBPLfA==";
const secondKey = "HvY8ubRZMgafUOWvrOadwOckVa1wN3QWAo46FVKbVN8=";

function configured(values: Readonly<Record<string, unknown>>): string {
  const path = joinPath(directory, `${Object.keys(values).join("-")}.json`);
  writeFileSync(path, JSON.stringify(values));
  return `-config-file=${path}`;
}

/** Waits for the expected log lines, and fails with a list of any that are missing. */
async function prints(agent: AgentProcess, lines: readonly (string | RegExp)[]): Promise<void> {
  const isPrinted = (line: string | RegExp): boolean =>
    typeof line === "string" ? agent.output.includes(` ${line}\n`) : line.test(agent.output);
  const missing = (): readonly (string | RegExp)[] => lines.filter((line) => !isPrinted(line));
  await until("the lines", () => missing().length === 0).catch(() => {
    // Ignore the timeout, because the assertion below reports the missing lines.
  });
  expect(missing()).toEqual([]);
}

/** Runs a scenario with agents of one implementation, and then kills them. */
async function withAgents(
  program: Program,
  runScenario: (
    start: (node: string, ...flags: string[]) => Promise<AgentProcess>,
  ) => Promise<void>,
): Promise<void> {
  const group = new AgentGroup();
  try {
    await runScenario((node, ...flags) =>
      group.start(program, { node, flags: ["-log-level=trace", ...flags] }),
    );
  } finally {
    await group.close();
  }
}

describe.concurrent.each(programs)("the log of $name (agent specification §4)", (program) => {
  it("records joins, updates, failures and leaves", async () => {
    await withAgents(program, async (start) => {
      const quick = configured({ reconnect_interval: "2s" });
      const foo = await start("foo", quick);
      const bar = await start("bar");
      await bar.command(program, ["join", foo.bind]);
      await prints(foo, [
        "[INFO] agent: Serf agent starting",
        "[INFO] serf: EventMemberJoin: foo 127.0.0.1",
        "[INFO] serf: EventMemberJoin: bar 127.0.0.1",
        "[DEBUG] serf: messageJoinType: bar",
        /\[DEBUG\] memberlist: Stream connection from=127\.0\.0\.1:\d+\n/,
        "[INFO] agent: Received event: member-join",
      ]);
      await prints(bar, [
        /\[INFO\] agent\.ipc: Accepted client: 127\.0\.0\.1:\d+\n/,
        `[INFO] agent: joining: [${foo.bind}] replay: false`,
        `[DEBUG] memberlist: Initiating push/pull sync with:  ${foo.bind}`,
        "[INFO] agent: joined: 1 nodes",
      ]);

      await bar.command(program, ["tags", "-set", "a=b"]);
      await prints(foo, [
        "[INFO] serf: EventMemberUpdate: bar",
        "[INFO] agent: Received event: member-update",
      ]);

      await bar.kill();
      await prints(foo, [
        /\[DEBUG\] memberlist: Failed (UDP )?ping: bar \(timeout reached\)\n/,
        "[INFO] memberlist: Suspect bar has failed, no acks received",
        "[INFO] memberlist: Marking bar as failed, suspect timeout reached (0 peer confirmations)",
        "[INFO] serf: EventMemberFailed: bar 127.0.0.1",
        "[INFO] agent: Received event: member-failed",
        `[INFO] serf: attempting reconnect to bar ${bar.bind}`,
        new RegExp(
          `\\[DEBUG\\] memberlist: Failed to join 127.0.0.1(:${bar.bindPort})?: dial tcp ${bar.bind}: connect: connection refused\n`,
        ),
      ]);

      await foo.command(program, ["force-leave", "bar"]);
      await foo.command(program, ["force-leave", "-prune", "bar"]);
      await prints(foo, [
        "[INFO] agent: Force leaving node: bar",
        "[INFO] serf: EventMemberLeave (forced): bar 127.0.0.1",
        "[INFO] agent: Force leaving node (prune): bar",
        "[INFO] serf: EventMemberReap (forced): bar 127.0.0.1",
      ]);

      foo.signal("SIGINT");
      await foo.ends();
      await prints(foo, [
        "[INFO] agent: requesting graceful leave from Serf",
        "[INFO] serf: EventMemberLeave: foo 127.0.0.1",
        "[INFO] agent: requesting serf shutdown",
        "[INFO] agent: shutdown complete",
      ]);
    });
  });

  it("records client requests and handler results", async () => {
    await withAgents(program, async (start) => {
      const foo = await start(
        "foo",
        "-event-handler=user:deploy=echo done",
        "-event-handler=user:break=exit 3",
      );

      await foo.command(program, ["event", "deploy", "v1"]);
      await foo.command(program, ["event", "-coalesce=false", "break"]);
      await foo.command(program, ["event", "long", "x".repeat(600)]);
      await foo.command(program, ["query", "-timeout=200ms", "load", "now"]);
      await foo.command(program, ["keys", "-list"]);
      await foo.command(program, ["join", "127.0.0.1:1"]);

      await prints(foo, [
        '[DEBUG] agent: Requesting user event send: deploy. Coalesced: true. Payload: "v1"',
        "[INFO] agent: Received event: user-event: deploy",
        "[DEBUG] agent: Event 'user' script output: done",
        "[ERR] agent: Error invoking script 'exit 3': exit status 3",
        "[WARN] agent: failed to send user event: user event exceeds configured limit of 512 bytes before encoding",
        '[DEBUG] agent: Requesting query send: load. Payload: "now"',
        "[INFO] agent: Received event: query: load",
        "[INFO] agent: Initiating key listing",
        "[ERR] serf: Keyring is empty (encryption not enabled)",
        "[INFO] agent: joining: [127.0.0.1:1] replay: false",
        /\[WARN\] agent: error joining: 1 error occurred:\n/,
      ]);
    });
  });

  it("records encryption mismatches and malformed packets", async () => {
    await withAgents(program, async (start) => {
      const plain = await start("plain");
      const first = await start("first", `-encrypt=${firstKey}`);
      const second = await start("second", `-encrypt=${secondKey}`);

      await plain.command(program, ["join", first.bind]);
      await first.command(program, ["join", plain.bind]);
      await first.command(program, ["join", second.bind]);
      const socket = createSocket("udp4");
      const send = (bytes: Uint8Array, port: number): Promise<void> =>
        new Promise((resolve) => socket.send(bytes, port, "127.0.0.1", () => resolve()));
      await send(new Uint8Array(80), first.bindPort);
      await send(Uint8Array.of(99), plain.bindPort);
      await send(Uint8Array.of(0, 0x83), plain.bindPort);
      await send(Uint8Array.of(12, 0, 0, 0, 0, 1), plain.bindPort);
      socket.close();

      await prints(first, [
        /\[ERR\] memberlist: failed to receive: Encryption is configured but remote state is not encrypted from=127\.0\.0\.1:\d+\n/,
        /\[ERR\] memberlist: Decrypt packet failed: No installed keys could decrypt the message from=127\.0\.0\.1:\d+\n/,
      ]);
      await prints(second, [
        /\[ERR\] memberlist: failed to receive: No installed keys could decrypt the message from=127\.0\.0\.1:\d+\n/,
      ]);
      await prints(plain, [
        /\[ERR\] memberlist: failed to receive: Remote state is encrypted and encryption is not configured from=127\.0\.0\.1:\d+\n/,
        /\[ERR\] memberlist: msg type \(99\) not supported from=127\.0\.0\.1:\d+\n/,
        /\[ERR\] memberlist: Failed to decode ping request: .* from=127\.0\.0\.1:\d+\n/,
        /\[WARN\] memberlist: Got invalid checksum for UDP packet: a505df1b, 0/,
      ]);
    });
  });

  it("records name conflicts", async () => {
    await withAgents(program, async (start) => {
      const foo = await start("foo");
      const same = await start("same", `-join=${foo.bind}`);
      const other = await start("same", `-join=${foo.bind}`);

      await prints(foo, [
        `[ERR] memberlist: Conflicting address for same. Mine: ${same.bind} Theirs: ${other.bind} Old state: 0`,
        `[WARN] serf: Name conflict for 'same' both ${same.bind} and ${other.bind} are claiming`,
        "[DEBUG] serf: Got conflict resolution query for 'same'",
      ]);
      await prints(other, [
        `[ERR] serf: Node name conflicts with another node at ${same.bind}. Names must be unique! (Resolution enabled: true)`,
      ]);
    });
  });

  it("records restored state, key changes and shutdown", async () => {
    const [tags, keys] = [
      joinPath(directory, `${program.name}.tags`),
      joinPath(directory, `${program.name}.keys`),
    ];
    writeFileSync(tags, '{"role":"web"}');
    writeFileSync(keys, JSON.stringify([firstKey]));
    await withAgents(program, async (start) => {
      const foo = await start(
        "foo",
        `-tags-file=${tags}`,
        `-keyring-file=${keys}`,
        "-event-handler=user=sleep 1.5",
      );

      await foo.command(program, ["event", "slow"]);
      await foo.command(program, ["keys", "-install", secondKey]);
      await foo.command(program, ["keys", "-use", secondKey]);
      await foo.command(program, ["keys", "-remove", firstKey]);
      await foo.command(program, ["keys", "-list"]);
      await prints(foo, [
        `[INFO] agent: Restored 1 tag(s) from ${tags}`,
        `[INFO] agent: Restored keyring with 1 keys from ${keys}`,
        "[INFO] agent: Initiating key installation",
        "[INFO] serf: Received install-key query",
        "[INFO] agent: Initiating primary key change",
        "[INFO] serf: Received use-key query",
        "[INFO] agent: Initiating key removal",
        "[INFO] serf: Received remove-key query",
        "[INFO] agent: Initiating key listing",
        "[INFO] serf: Received list-keys query",
        "[WARN] agent: Script 'sleep 1.5' slow, execution exceeding 1s",
      ]);

      foo.signal("SIGTERM");
      await foo.ends();
      await prints(foo, ["[WARN] serf: Shutdown without a Leave"]);
    });
  });

  it("records snapshot errors and rejoin attempts", async () => {
    const path = joinPath(directory, `${program.name}.snapshot`);
    writeFileSync(path, "rubbish\nclock: x\nleave\nalive: bar 127.0.0.1:2\n");
    await withAgents(program, async (start) => {
      const foo = await start("foo", `-snapshot=${path}`, "-rejoin");

      await prints(foo, [
        "[WARN] serf: Unrecognized snapshot line: rubbish",
        '[WARN] serf: Failed to convert clock time: strconv.ParseUint: parsing "x": invalid syntax',
        "[INFO] serf: Ignoring previous leave in snapshot",
        "[INFO] serf: Attempting re-join to previously known node: bar: 127.0.0.1:2",
        /\[WARN\] serf: Failed to re-join any previously known node/,
      ]);
    });
  });

  it("records a UDP port conflict and exhausted join retries", async () => {
    const port = await freePort();
    const socket = createSocket("udp4");
    await new Promise<void>((resolve) => socket.bind(port, "127.0.0.1", resolve));
    const taken = await runCommand(program, ["agent", `-bind=127.0.0.1:${port}`]);
    socket.close();
    const [bind, rpc] = [await freePort(), await freePort()];

    const alone = await runCommand(program, [
      "agent",
      `-bind=127.0.0.1:${bind}`,
      `-rpc-addr=127.0.0.1:${rpc}`,
      "-retry-join=127.0.0.1:1",
      "-retry-max=1",
      "-retry-interval=1s",
    ]);

    expect(taken.stdout).toContain(
      `Failed to start UDP listener on "127.0.0.1" port ${port}: listen udp 127.0.0.1:${port}: bind: address already in use`,
    );
    expect(alone.stdout).toMatch(/\[WARN\] agent: Join failed: 1 error occurred:\n/);
    expect(alone.stdout).toContain("[ERR] agent: maximum retry join attempts made, exiting\n");
    expect(alone.stdout).not.toMatch(/\[ERR\] memberlist/);
  });
});
