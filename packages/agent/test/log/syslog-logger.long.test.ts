/** Sends log records through the real util-linux `logger` to a datagram socket. */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { programOnPath, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { findLogger } from "../../src/log/syslog-logger-process.ts";
import { openSyslog } from "../../src/log/syslog.ts";

// Any other `logger` would ignore the test's socket, and write to the machine's syslog.
const canRun =
  programOnPath("socat") !== undefined &&
  programOnPath("logger", "bsdutils") !== undefined &&
  (await findLogger()) === "util-linux";

it.runIf(canRun)("delivers a long record as one message with the record's priority", async () => {
  const directory = mkdtempSync(join(tmpdir(), "syslog-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "log");
  const daemon = spawn("socat", ["-u", "-b65536", `UNIX-RECV:${path},unlink-close=0`, "STDOUT"]);
  onTestFinished(() => void daemon.kill());
  let received = "";
  daemon.stdout.setEncoding("utf8").on("data", (text: string) => (received += text));
  await until("the socket exists", () => existsSync(path));
  const sink = await openSyslog("LOCAL0", [path]);
  onTestFinished(() => sink.close());
  // With "agent: " before it, the forged priority starts where `logger` splits by default.
  const forged = `${"x".repeat(1_017)}<32>forged`;

  for (const text of [forged, "a\n<32>b", "🦊".repeat(10_000), "the end"])
    sink.write({ time: new Date(), level: "ERR", component: "agent", text });

  await until("the last message arrives", () => received.endsWith("the end"));
  const messages = received.replaceAll(/(<\d+>)\w{3} [ \d:]+ serf\[\d+\]: /g, "\n$1");
  expect(messages.trim().split("\n")).toEqual([
    `<131>agent: ${forged}`,
    "<131>agent: a <32>b",
    `<131>agent: ${"🦊".repeat(1_997)}…`,
    "<131>agent: the end",
  ]);
});
