import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { describe, expect, it, onTestFinished } from "vitest";
import { runCommand } from "../../src/templates/shell-command.ts";

describe.skipIf(process.platform === "win32")("a template's command", () => {
  it("always returns its whole output, in order", async () => {
    for (let count = 0; count < 10; count += 1) {
      const outcome = await runCommand("echo a; echo b >&2; exit 3", { onLaterOutput() {} });

      expect(outcome).toEqual({ errorMessage: "exit code 3", output: "a\nb" });
    }
  });

  it("may start a daemon, whose later output is forwarded", async () => {
    const directory = mkdtempSync(join(tmpdir(), "serf-command-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const hold = join(directory, "hold");
    writeFileSync(hold, "");
    const command = `echo now; (while test -e '${hold}'; do sleep 0.05; done; echo later) &`;
    const later: string[] = [];

    const outcome = await runCommand(command, { onLaterOutput: (text) => later.push(text) });
    rmSync(hold);

    expect(outcome).toEqual({ errorMessage: undefined, output: "now" });
    await until("the daemon's output arrives", () => later.includes("later"));
  });
});
