import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { ourProgram } from "@x/test-support/programs";

it.skipIf(process.platform !== "linux")(
  "a sidecar on a terminal survives SIGHUP, but stops when the terminal closes",
  async () => {
    const { executable, words } = ourProgram();
    const flags = ["-dns-addr=127.0.0.1:0", `-rpc-addr=127.0.0.1:${await freePort()}`];
    const command = [executable, ...words, "dns", ...flags].map((word) => `'${word}'`).join(" ");
    const cwd = mkdtempSync(join(tmpdir(), "terminal-close-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const status = (): string =>
      existsSync(join(cwd, "status")) ? readFileSync(join(cwd, "status"), "utf8") : "";
    // The subshell outlives the terminal, so that it can record the exit code.
    const session = `(trap '' HUP; ${command} & echo $!; wait $!; echo $? >status); :`;
    const terminal = spawn("script", ["-qfc", session, "/dev/null"], {
      cwd,
      env: { ...process.env, SHELL: "/bin/sh" },
    });
    onTestFinished(() => void terminal.kill("SIGKILL"));
    let screen = "";
    terminal.stdout.on("data", (text) => (screen += text));
    await until("the sidecar listens", () => screen.includes("DNS for"));
    const pid = Number.parseInt(screen, 10);
    onTestFinished(() => void (status() === "" && process.kill(pid, "SIGKILL")));

    for (const count of [1, 2]) {
      process.kill(pid, "SIGHUP");
      await until("SIGHUP is handled", () => screen.split("SIGHUP is ignored").length > count);
    }
    expect(status()).toBe("");
    terminal.kill("SIGKILL");

    await until("the sidecar exits", () => status() !== "");
    expect(status()).toBe("0\n");
  },
);
