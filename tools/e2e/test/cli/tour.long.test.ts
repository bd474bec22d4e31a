/** Runs the commands of the tour and the load balancer tutorials, substituting free ports. */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { freePort, until } from "@x/test-support";
import { afterAll, describe, expect, it } from "vitest";
import { condaProgram } from "@x/test-support/conda-programs";
import { ourProgram, programOnPath } from "@x/test-support/programs";

const root = join(import.meta.dirname, "../../../../");
const traefik = condaProgram("traefik");
const endMark = "--- end of command ---";

/** A persistent shell that runs one command at a time. */
class Shell {
  readonly #process: ChildProcessByStdio<Writable, Readable, Readable>;
  #output = "";
  /** The standard error of all commands so far. */
  errors = "";

  constructor(serf: string, directory: string) {
    this.#process = spawn("bash", ["--norc"], {
      cwd: directory,
      env: {
        ...process.env,
        ...(traefik && { PATH: process.env["PATH"] + delimiter + dirname(traefik) }),
      },
      stdio: ["pipe", "pipe", "pipe"],
      detached: true,
    });
    this.#process.stdout.on("data", (chunk: Buffer) => (this.#output += chunk.toString()));
    this.#process.stderr.on("data", (chunk: Buffer) => {
      this.errors += chunk.toString();
      process.stderr.write(chunk);
    });
    // Enable job control for `kill %3`, and define `serf` as if it were installed.
    this.#process.stdin.write(`set -m\nserf() { ${serf} "$@"; }\n`);
  }

  /** Runs a command and returns its output, with trailing spaces removed from each line. */
  async run(command: string): Promise<string> {
    const start = this.#output.length;
    this.#process.stdin.write(`${command}\necho '${endMark}'\n`);
    await until(command, () => this.#output.includes(endMark, start));
    const text = this.#output.slice(start, this.#output.indexOf(endMark, start));
    return text.replaceAll(/ +$/gm, "").trimEnd();
  }

  close(): void {
    this.#process.stdin.end("for job in $(jobs -p); do kill -9 -- -$job; done 2>/dev/null\n");
  }
}

/** Extracts each shell block from a page, with its documented output if there is any. */
function steps(markdown: string): { commands: string; output: string | undefined }[] {
  return [...markdown.matchAll(/```sh\n(.*?)```(?:\n\n```text\n(.*?)\n```)?/gs)].map(
    ([, commands = "", output]) => ({ commands, output }),
  );
}

const PRINTED_PORT = /\b(?:[5789]0\d\d|8500)\b/g;

/** Replaces each documented port with a free port, consistently across files. */
class FreePorts {
  readonly #ports = new Map<string, number>();

  async in(text: string): Promise<string> {
    for (const [printed] of text.matchAll(PRINTED_PORT)) {
      if (!this.#ports.has(printed)) this.#ports.set(printed, await freePort());
    }
    return text.replaceAll(PRINTED_PORT, (printed) => String(this.#ports.get(printed)));
  }
}

/** Reads an agent's log file. Returns an empty string if the agent has not created the file yet. */
function textOf(path: string): string {
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

/**
 * The timeout for running all commands of one page. It allows for failure detection, which takes
 * several seconds, or longer on a busy machine.
 */
const PAGE_LIMIT_MS = 180_000;

const haproxy = programOnPath("haproxy", "haproxy");

describe.each([
  { page: "docs/tour.md", start: "## Start a cluster", files: [], isPossible: true },
  {
    page: "examples/recipes/haproxy/README.md",
    start: "## Try it",
    files: ["haproxy.cfg.liquid", "web.mjs"],
    isPossible: haproxy !== undefined,
  },
  {
    page: "examples/recipes/traefik/README.md",
    start: "## Try it",
    files: ["traefik.yml", "shop.mjs"],
    isPossible: traefik !== undefined,
  },
])("$page", ({ page, start, files, isPossible }) => {
  const directory = mkdtempSync(join(tmpdir(), "tour-"));
  const { executable, words } = ourProgram();
  const shell = new Shell([executable, ...words].map((word) => `'${word}'`).join(" "), directory);
  afterAll(() => {
    shell.close();
    rmSync(directory, { recursive: true, force: true });
  });

  it.skipIf(!isPossible)(
    "prints the documented output",
    async () => {
      const ports = new FreePorts();
      for (const file of files) {
        const text = await ports.in(readFileSync(join(root, dirname(page), file), "utf8"));
        writeFileSync(
          join(directory, file),
          text.replace(/(?<key>bind |address: "):/, "$<key>127.0.0.1:"),
        );
      }
      const text = await ports.in(readFileSync(join(root, page), "utf8"));
      const documented = steps(text.slice(text.indexOf(start)));
      expect(documented.length).toBeGreaterThan(5);

      for (const { commands, output } of documented) {
        // Wait only where the page has a `sleep`. The commands must work without other pauses,
        // because a user may paste them all at once.
        const [first = "", last] = commands.split(/^sleep \d+\n/m);
        let shown = await shell.run(first);
        if (last !== undefined) {
          for (const [, log = ""] of first.matchAll(/ > ([\w-]+\.log) &/g)) {
            await until(`${log} streams`, () =>
              textOf(join(directory, log)).includes("Log data will now stream in"),
            );
          }
          const before = shown;
          await until(`${commands} prints ${output}`, async () => {
            shown = [before, await shell.run(last)].filter((text) => text !== "").join("\n");
            return output === undefined || shown === output;
          }).catch(() => undefined);
        }
        if (output !== undefined) expect(`${commands}${shown}`).toBe(`${commands}${output}`);
      }
      if (page === "docs/tour.md") expect(shell.errors).not.toContain("Warning");
    },
    PAGE_LIMIT_MS,
  );
});
