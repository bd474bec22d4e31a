import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { CONTROL_FD, offerPipes } from "../../src/shell/real-pipes.ts";
import {
  killShell,
  runShell,
  shellWord,
  type ShellSystem,
  startShell,
} from "../../src/shell/shell.ts";

function outputOf({ stdout }: ChildProcess): Promise<string> {
  return stdout === null ? Promise.reject(new Error("no output")) : text(stdout);
}

/** Fakes Windows by providing `cmd` and `taskkill` as shell scripts. */
function windows(shellScript: string): ShellSystem & { readonly killedPath: string } {
  const directory = mkdtempSync(join(tmpdir(), "serf-shell-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const killedPath = join(directory, "killed");
  const taskkill = `#!/bin/sh\necho "$@" > ${shellWord(killedPath)}; kill -9 "$2"\n`;
  writeFileSync(join(directory, "cmd"), `#!/bin/sh\n${shellScript}\n`, { mode: 0o755 });
  writeFileSync(join(directory, "taskkill"), taskkill, { mode: 0o755 });
  return {
    platform: "win32",
    env: { ComSpec: join(directory, "cmd"), PATH: directory },
    killedPath,
  };
}

describe("startShell", () => {
  it("keeps the order of standard output and standard error", async () => {
    const child = startShell("echo 1; echo 2 >&2; echo 3", { mergesOutput: true });

    expect(await outputOf(child)).toBe("1\n2\n3\n");
  });

  it("passes a quoted argument to the command unchanged", async () => {
    const word = `it's "$HOME" \\ *`;

    expect(await outputOf(startShell(`printf %s ${shellWord(word)}`))).toBe(word);
  });

  it("preserves the command's quotes for cmd.exe on Windows", async () => {
    const system = windows(String.raw`printf '%s\n' "$@"`);
    const command = `nginx -t -c ${shellWord(String.raw`C:\Program Files\a.conf`, system)}`;

    const output = await outputOf(startShell(command, { mergesOutput: true }, system));

    expect(output).toBe('/d\n/s\n/c\n"nginx -t -c "C:\\Program Files\\a.conf""\n');
  });
});

describe("killShell", () => {
  it("also kills the command's child processes", async () => {
    const child = startShell("sleep 60 & echo started; wait", { hasOwnGroup: true });
    child.stdout?.once("data", () => killShell(child));

    // `sleep` holds the output pipe open, so the "close" event proves that `sleep` has exited too.
    expect(await once(child, "close")).toEqual([null, "SIGKILL"]);
  });

  it("kills the process tree with taskkill on Windows", async () => {
    const system = windows("exec sleep 60");
    const child = startShell("wait", { hasOwnGroup: true }, system);

    killShell(child, "SIGTERM", system);
    await once(child, "close");

    expect(readFileSync(system.killedPath, "utf8")).toBe(`/pid ${child.pid} /t /f\n`);
  });

  it("kills the shell and warns if taskkill fails", async () => {
    const system = windows("exec sleep 60");
    const taskkill = join(system.env["PATH"] ?? "", "taskkill");
    writeFileSync(taskkill, "#!/bin/sh\necho Access is denied. >&2; exit 1\n");
    const child = startShell("wait", {}, system);

    killShell(child, "SIGKILL", system);
    const [[warning]] = await Promise.all([once(process, "warning"), once(child, "close")]);

    expect(String(warning)).toMatch(/may still be running: .* Access is denied\.$/);
  });
});

const hasPipedHereDocuments =
  spawnSync("/bin/sh", ["-c", "[ -p /proc/self/fd/0 ] <<E\n\nE"]).status === 0;

describe("a command's standard streams", () => {
  it.runIf(hasPipedHereDocuments).each([true, false])(
    "can be opened by path (merged: %s)",
    async (mergesOutput) => {
      const input = "x".repeat(500_000);

      const outcome = await runShell("cat /dev/stdin >/dev/stdout; printf E >/dev/stderr; false", {
        input: Buffer.from(input),
        mergesOutput,
        limitBytes: 1e6,
        whenFull: "stop",
        leftovers: "wait",
        timeoutMs: 0,
        timeoutText: "",
        exitText: (_, stderr) => stderr,
      });

      expect(outcome.output.toString()).toBe(mergesOutput ? `${input}E` : input);
      expect(outcome).toMatchObject({
        failure: mergesOutput ? "" : "E",
        inputError: undefined,
        heldOutputs: [],
      });
    },
  );

  it.runIf(process.platform === "linux")("stay sockets if nobody accepts the pipes", async () => {
    const script = `${offerPipes({ hasInput: true, mergesOutput: true })}\ncat`;
    const child = spawn("/bin/sh", ["-c", script], {
      stdio: ["pipe", "pipe", "ignore", "ignore", "pipe"],
    });

    child.stdio[CONTROL_FD]?.destroy();
    child.stdin?.end("payload");

    expect(await outputOf(child)).toBe("payload");
  });
});
