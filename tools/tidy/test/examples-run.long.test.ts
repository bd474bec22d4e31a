/** Checks that every package's examples run to completion without a process warning. */
import { execFile } from "node:child_process";
import { readdirSync, readFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const tsx = join(root, "node_modules", "tsx", "dist", "cli.mjs");

/** These examples run until they are stopped, so @x/agent tests them separately. */
const endless = new Set(["agent/watch-cluster.ts", "agent/watch-events.mjs"]);

const examples = readdirSync(join(root, "packages"))
  .filter((name) => existsSync(join(root, "packages", name, "examples")))
  .flatMap((name) =>
    readdirSync(join(root, "packages", name, "examples"))
      .filter((file) => !file.startsWith("."))
      .map((file) => `${name}/${file}`),
  );

function run(example: string): Promise<{ stdout: string; stderr: string }> {
  const [name = "", file = ""] = example.split("/");
  const words = [tsx, "--conditions=@x/source", join(root, "packages", name, "examples", file)];
  return new Promise((resolve, reject) => {
    execFile(process.execPath, words, { timeout: 90_000 }, (error, stdout, stderr) => {
      if (error) reject(new Error(`${example}: ${error.message}\n${stdout}${stderr}`));
      else resolve({ stdout, stderr });
    });
  });
}

describe("examples", () => {
  const programs = examples.filter(
    (example) =>
      !endless.has(example) &&
      // Skip modules that other examples import.
      !readFileSync(join(root, "packages", example.replace("/", "/examples/")), "utf8").includes(
        "export ",
      ),
  );

  it.concurrent.each(programs)(
    "%s exits successfully, prints output and emits no process warning",
    async (example) => {
      const { stdout, stderr } = await run(example);

      expect(stdout.trim()).not.toBe("");
      expect(stderr).not.toMatch(/^\(node:\d+\)/m);
    },
    100_000,
  );
});
