/** Windows' Node under Wine, with a drive C of its own. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { cleanEnvironment } from "../../../interop/src/running-program.ts";

/** A Windows program that a test has started. */
export class WineProgram {
  readonly #child: ChildProcess;
  readonly #outputFile: string;

  constructor(child: ChildProcess, outputFile: string) {
    this.#child = child;
    this.#outputFile = outputFile;
  }

  get output(): string {
    return readFileSync(this.#outputFile, "utf8").replaceAll("\r\n", "\n");
  }

  /** Waits until it has printed this. @returns the first group of the expression, or all of it. */
  async sees(text: RegExp): Promise<string> {
    await this.#until(`it prints ${text}`, () => text.test(this.output));
    const [all = "", group = all] = text.exec(this.output) ?? [];
    return group;
  }

  /** Wine passes this signal on as the console's Ctrl-C. */
  pressCtrlC(): void {
    this.#child.kill("SIGINT");
  }

  /** @returns its exit code. */
  async ends(): Promise<number | null> {
    await this.#until("it ends", () => (this.#child.exitCode ?? this.#child.signalCode) !== null);
    return this.#child.exitCode;
  }

  async #until(what: string, holds: () => boolean): Promise<void> {
    await until(what, holds, 120_000).catch((cause: Error) => {
      throw new Error(`${cause.message}; its output was:\n${this.output}`, { cause });
    });
  }
}

export class Wine {
  readonly #prefix = mkdtempSync(join(tmpdir(), "serf-wine-"));
  readonly #env = cleanEnvironment({
    WINEPREFIX: this.#prefix,
    WINEDEBUG: "-all",
    // Wine would offer to download .NET and a browser.
    WINEDLLOVERRIDES: "mscoree,mshtml=",
    WINEPATH: String.raw`C:\node`,
  });
  #programCount = 0;
  /** The folder in which programs start, as Linux names it. Its name has a blank, as many have there. */
  readonly folder = join(this.#prefix, "drive_c", "My Cluster");

  /** Needs Debian's `wine64` and `wine`, and `micromamba`, which gets Node from conda-forge. */
  install(): void {
    const node = [
      "--platform=win-64",
      "--override-channels",
      "--channel=conda-forge",
      "--no-deps",
      "nodejs=22",
    ];
    this.#run("wineboot", "--init");
    this.#run("wine", "winecfg", "-v", "win10");
    this.#run(
      "micromamba",
      "create",
      "--yes",
      `--prefix=${join(this.folder, "..", "node")}`,
      ...node,
    );
    mkdirSync(this.folder);
  }

  /** Starts `node.exe`. Its output goes to a file, since it cannot use a pipe of Linux. */
  node(...words: readonly string[]): WineProgram {
    this.#programCount += 1;
    const file = join(this.#prefix, `output-${this.#programCount}.txt`);
    const output = openSync(file, "a");
    const child = spawn("wine", [String.raw`C:\node\node.exe`, ...words], {
      cwd: this.folder,
      env: this.#env,
      stdio: ["ignore", output, output],
    });
    closeSync(output);
    return new WineProgram(child, file);
  }

  /** Ends all programs on this drive, and removes it. */
  remove(): void {
    this.#run("sh", "-c", "wineserver --kill; wineserver --wait");
    rmSync(this.#prefix, { recursive: true });
  }

  #run(command: string, ...words: readonly string[]): void {
    // No pipes: Wine's server would keep them open.
    execFileSync(command, words, { env: this.#env, stdio: ["ignore", "ignore", "inherit"] });
  }
}
