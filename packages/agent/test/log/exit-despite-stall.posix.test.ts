import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";

/** Runs a daemon that logs to a file, runs `lastStep` and exits with the code 3. */
async function runDaemon(lastStep: string) {
  const cwd = mkdtempSync(join(tmpdir(), "serf-exit-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  execFileSync("mkfifo", ["stalled"], { cwd });
  const script = `import fs from "node:fs";
    import { daemonOutput } from "${new URL("../../src/log/daemon-output.ts", import.meta.url)}";
    const { execve } = process;
    process.execve = (...args) => (fs.writeSync(2, "replaced"), execve(...args));
    const output = daemonOutput(() => {});
    process.on("exit", () => output.writeErr("listener;"));
    output.writeOut("last line");
    ${lastStep};
    await output.written();
    process.exit(3);`;
  const node = [process.execPath, "--input-type=module", "-e", script];
  const child = spawn("sh", ["-c", 'exec "$@" > log', "sh", ...node], { cwd });
  onTestFinished(() => void child.kill("SIGKILL"));
  const [stderr] = await Promise.all([text(child.stderr), once(child, "exit")]);
  const read = (name: string): string => readFileSync(join(cwd, name), "utf8");
  return { outcome: [child.exitCode, read("log"), stderr], read };
}

it("exits in the ordinary way on a healthy disk, once its file calls have ended", async () => {
  // With a frozen clock, a busy machine cannot pass for a stalled disk.
  const { outcome, read } = await runDaemon(`performance.now = () => 0;
    void fs.promises.writeFile("draft", "state").then(() => fs.promises.rename("draft", "saved"))`);

  expect(outcome).toEqual([3, "last line", "listener;"]);
  expect(read("saved")).toBe("state");
});

it("abandons a stalled call, after the log and the other exit listeners", async () => {
  const { outcome } = await runDaemon('void fs.promises.open("stalled")');

  expect(outcome).toEqual([3, "last line", "listener;replaced"]);
});
