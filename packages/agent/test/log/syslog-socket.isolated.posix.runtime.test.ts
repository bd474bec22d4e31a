import { chmodSync, existsSync, linkSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { writeFileSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { LogSink } from "../../src/log/agent-log.ts";
import { PENDING_BYTES_LIMIT } from "../../src/log/reconnecting-writer.ts";
import type { LogLevel } from "../../src/log/log-level.ts";
import { formatSyslogLine, openSyslog } from "../../src/log/syslog.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "syslog-"));
});
let daemon: StreamDaemon | undefined;
let sink: LogSink | undefined;
afterEach(async () => {
  sink?.close();
  sink = undefined;
  await daemon?.stop();
  daemon = undefined;
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true, force: true });
});

/** A fake syslog daemon that listens on a Unix stream socket and records what it receives. */
class StreamDaemon {
  received = "";
  readonly #server: Server;
  readonly #clients = new Set<Socket>();

  private constructor() {
    this.#server = createServer((socket) => {
      this.#clients.add(socket);
      socket.on("error", () => {});
      socket.on("data", (bytes) => (this.received += bytes.toString()));
    });
  }

  static async listen(path: string): Promise<StreamDaemon> {
    const started = new StreamDaemon();
    await new Promise<void>((resolve) => started.#server.listen(path, resolve));
    return started;
  }

  async stop(): Promise<void> {
    for (const client of this.#clients) client.destroy();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}

function writeLine(to: LogSink, text: string, level: LogLevel = "INFO"): void {
  to.write({ time: new Date(), level, component: "agent", text });
}

/** Creates a socket file that refuses stream connections, like that of a datagram-only daemon. */
async function refusingSocket(): Promise<string> {
  const path = join(directory, "datagrams");
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(join(directory, "closing"), resolve));
  linkSync(join(directory, "closing"), path);
  await new Promise<void>((resolve) => server.close(() => resolve()));
  return path;
}

/** Puts a fake `logger` command first on PATH. The command records its arguments, PID and input. */
function installLogger(version: string): void {
  const script = `#!/bin/sh
[ "$1" = --version ] && ${version}
echo "$@" >> ${directory}/arguments
echo $$ >> ${directory}/pids
exec cat >> ${directory}/lines
`;
  writeFileSync(join(directory, "logger"), script);
  chmodSync(join(directory, "logger"), 0o755);
  vi.stubEnv("PATH", `${directory}:${process.env["PATH"] ?? ""}`);
}

function textOf(name: string): string {
  const path = join(directory, name);
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

describe("openSyslog", () => {
  it("writes to a stream socket, and fails if there is no syslog socket", async () => {
    const path = join(directory, "log");
    daemon = await StreamDaemon.listen(path);

    sink = await openSyslog("LOCAL0", [join(directory, "missing"), path]);
    writeLine(sink, "hello");

    await until("the line arrives", () => daemon?.received.includes("agent: hello\n") === true);
    await expect(openSyslog("LOCAL0", [join(directory, "missing")])).rejects.toThrow(
      "Unix syslog delivery error",
    );
    await expect(openSyslog("FOO", [path])).rejects.toThrow("invalid syslog facility: FOO");
  });

  it("keeps lines while the daemon restarts", async () => {
    const path = join(directory, "log");
    daemon = await StreamDaemon.listen(path);
    sink = await openSyslog("LOCAL0", [path]);
    writeLine(sink, "before");
    await until("the first line", () => daemon?.received.includes("before") === true);

    await daemon.stop();
    writeLine(sink, "meanwhile");
    daemon = await StreamDaemon.listen(path);

    await until("the line said meanwhile", () => daemon?.received.includes("meanwhile") === true);
    writeLine(sink, "after");
    await until("the last line", () => daemon?.received.includes("after") === true);
    expect(daemon.received.match(/agent: \w+/g)).toEqual(["agent: meanwhile", "agent: after"]);
  });

  it("logs how many lines were dropped", async () => {
    const path = join(directory, "log");
    daemon = await StreamDaemon.listen(path);
    sink = await openSyslog("LOCAL0", [path]);
    await daemon.stop();
    const text = "x".repeat(7_000);
    const record = { time: new Date(), level: "INFO", component: "agent", text } as const;
    const kept = Math.floor(PENDING_BYTES_LIMIT / formatSyslogLine(record, 16, process.pid).length);

    for (let count = 0; count < kept + 5; count += 1) sink.write(record);
    daemon = await StreamDaemon.listen(path);
    await until("what was kept", () => (daemon?.received.match(/xx\n/g) ?? []).length === kept);
    writeLine(sink, "after");

    await until("the last line", () => daemon?.received.includes("after") === true);
    expect(daemon.received).toContain(
      "agent: Dropped 5 earlier lines that syslog did not accept\n",
    );
  });

  it("keeps the logger program running when the agent's process group gets a signal", async () => {
    installLogger("echo logger from util-linux 2.38 && exit 0");
    sink = await openSyslog("LOCAL0", [await refusingSocket()]);
    await until("it runs", () => textOf("pids") !== "");
    const pid = Number(textOf("pids"));

    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.kill(pid, signal);
    writeLine(sink, "Shutdown without a Leave", "WARN");

    await until("the line arrives", () => textOf("lines") !== "");
    expect(textOf("lines")).toBe("<132>agent: Shutdown without a Leave\n");
    expect(textOf("arguments")).not.toContain("--id");
  });

  it("restarts the logger process if it is killed", async () => {
    installLogger("echo logger from util-linux 2.38 && exit 0");
    sink = await openSyslog("LOCAL0", [await refusingSocket()]);
    await until("it runs", () => textOf("pids") !== "");

    process.kill(Number(textOf("pids")), "SIGKILL");
    await until("another one runs", () => textOf("pids").trim().split("\n").length === 2);
    writeLine(sink, "hello");

    await until("the line arrives", () => textOf("lines").includes("agent: hello"));
  });

  it("works with a logger that supports only a tag and a priority (Alpine)", async () => {
    installLogger("exit 1");
    sink = await openSyslog("local3", [await refusingSocket()]);

    writeLine(sink, "hello");
    writeLine(sink, "bad", "ERR");

    await until("both lines", () => textOf("lines").trim().split("\n").length === 2);
    expect(textOf("lines").trim().split("\n").sort()).toEqual(["agent: bad", "agent: hello"]);
    const started = textOf("arguments").trim().split("\n");
    expect(started).toContain(`-t serf[${process.pid}] -p local3.notice`);
    expect(started).toContain(`-t serf[${process.pid}] -p local3.err`);
  });

  it("truncates a message on a stream socket to 8,000 bytes", async () => {
    const path = join(directory, "log");
    daemon = await StreamDaemon.listen(path);
    sink = await openSyslog("LOCAL0", [path]);

    writeLine(sink, "x".repeat(7_994));

    await until("the line arrives", () => daemon?.received.endsWith("\n") === true);
    expect(daemon.received).toMatch(/: agent: x{7990}…\n$/);
  });

  it.each([
    ["a message at the limit", "x".repeat(953), "x".repeat(953)],
    ["a longer message", "x".repeat(954), `${"x".repeat(950)}…`],
    ["multi-byte characters", "🦊".repeat(300), `${"🦊".repeat(237)}…`],
    ["control characters", `xx${"\0".repeat(300)}`, `xx${"\\x00".repeat(237)}…`],
    ["newlines", "x\n".repeat(600), `${"x ".repeat(475)}…`],
  ])("gives a BusyBox or BSD logger one line of at most 960 bytes: %s", async (_, text, sent) => {
    installLogger("exit 1");
    sink = await openSyslog("LOCAL0", [await refusingSocket()]);

    writeLine(sink, text);

    await until("every logger runs", () => textOf("pids").trim().split("\n").length === 5);
    await until("the line arrives", () => textOf("lines").endsWith("\n"));
    expect(textOf("lines")).toBe(`agent: ${sent}\n`);
  });
});
