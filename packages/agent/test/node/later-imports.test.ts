/** Tests that the agent does not trigger the bug in Node's loader that `fileTypeOf` describes. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  mkdirSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { readConfigFiles } from "../../src/config/loading/config-file.ts";
import { openSyslog } from "../../src/log/syslog.ts";
import { loadTrustStore } from "../../src/services/checks/trust-store.ts";
import { RunningAgents } from "../support/running-agents.ts";

describe.skipIf(process.platform === "win32")("Node still resolves symbolic links", () => {
  let directory = "";
  const path = (name: string): string => join(directory, name);
  const resolve = (name: string): string => createRequire(path("main.js")).resolve(`./${name}`);

  beforeEach(() => {
    directory = realpathSync(mkdtempSync(join(tmpdir(), "imports-")));
    mkdirSync(path("real"));
    symlinkSync("real", path("link"));
    for (const name of ["main.js", "real/later.js"]) writeFileSync(path(name), "");
    // Undo the effect of the previous test's `rmSync`, which inspects its socket or pipe.
    statSync(directory);
    // The bug strikes only in a directory from which a module has already been loaded.
    resolve("main.js");
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  async function listen(name: string) {
    const server = createServer((socket) => socket.resume()).listen(path(name));
    await once(server, "listening");
    return server;
  }

  /** Creates a named pipe with a writer, as a shell does for `<(echo "{}")`. */
  function pipe(): string {
    execFileSync("mkfifo", [path("pipe")]);
    const writer = spawn("sh", ["-c", 'echo "{}" > "$0"', path("pipe")], { stdio: "ignore" });
    onTestFinished(() => void writer.kill());
    return path("pipe");
  }

  it("after an agent has replaced a stale RPC socket", async () => {
    const crashed = await listen("first");
    renameSync(path("first"), path("rpc"));
    crashed.close();
    const agents = new RunningAgents();
    onTestFinished(() => agents.close());

    const { agent } = await agents.start("a", { rpcAddress: `unix:${path("rpc")}` });
    await agent.startRpc("");

    expect(resolve("link/later.js")).toBe(path("real/later.js"));
  });

  it("after syslog has been opened", async () => {
    const daemon = await listen("log");
    onTestFinished(() => void daemon.close());

    (await openSyslog("LOCAL0", [path("log")])).close();

    expect(resolve("link/later.js")).toBe(path("real/later.js"));
  });

  it("after the configuration has been read from a pipe", () => {
    expect(readConfigFiles([pipe()]).errors).toEqual([]);

    expect(resolve("link/later.js")).toBe(path("real/later.js"));
  });

  it("after the trust store has been read from a pipe", async () => {
    await loadTrustStore({ SSL_CERT_FILE: pipe() }, []);

    expect(resolve("link/later.js")).toBe(path("real/later.js"));
  });

  it("after the trust store has skipped a socket in its directory", async () => {
    const server = await listen("socket");
    onTestFinished(() => void server.close());

    await loadTrustStore({ SSL_CERT_DIR: directory }, []);

    expect(resolve("link/later.js")).toBe(path("real/later.js"));
  });
});
