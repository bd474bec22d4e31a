/** Emulates a developer's machine with minimal tools and networking. Needs Linux and root. */
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { programOnPath } from "../../../interop/src/programs.ts";
import { RunningProgram } from "../../../interop/src/running-program.ts";
import { root } from "../../workspace.mjs";

const NOBODY = 65_534;

/**
 * The programs on the `PATH` besides Node: npm, and utilities that both macOS and Linux provide.
 */
const PROGRAMS =
  `npm npx awk basename bash cat chmod cp cut date dd dirname echo env false grep head
  id ln ls mkdir mkfifo mv od printenv printf readlink rm sed seq sh sleep sort tail tee test touch
  tr true uname wc xargs yes`.split(/\s+/);

/**
 * Additional programs on the `PATH`, for tests that run only on Linux. Even slim container images
 * include them.
 */
const LINUX_PROGRAMS = ["setsid", "timeout"];

/**
 * A script that disables IPv6 and makes the loopback interface resemble that of macOS: it is named
 * `lo0`, and 127.0.0.2 cannot be bound.
 */
const NETWORK_SETUP = `
  [ ! -d /proc/sys/net/ipv6 ] || echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6
  ip link set lo name lo0
  ip link set lo0 up
  ip route del local 127.0.0.0/8 dev lo0 table local`;

export class MinimalHost {
  readonly #directory: string;
  readonly #home: string;
  readonly #project: string;
  readonly #bin: string;

  /** @param directory - an empty directory outside any Git repository. */
  constructor(directory: string) {
    this.#directory = directory;
    this.#home = join(directory, "home");
    this.#project = join(this.#home, "My Projects", "serf main");
    this.#bin = join(directory, "bin");
  }

  /**
   * Unpacks the last commit and installs its dependencies. The installation uses the caller's
   * network and npm configuration, because the emulated host cannot reach a registry.
   */
  install(): void {
    for (const path of [this.#project, this.#bin, join(this.#directory, "private")]) {
      mkdirSync(path, { recursive: true });
    }
    // Imitate macOS, where the path of the temporary directory contains a symbolic link.
    symlinkSync("private", join(this.#directory, "tmp"));
    symlinkSync(process.execPath, join(this.#bin, "node"));
    for (const name of [...PROGRAMS, ...LINUX_PROGRAMS]) {
      const path = programOnPath(name);
      if (path !== undefined) symlinkSync(path, join(this.#bin, name));
    }

    const archive = join(this.#directory, "source.tar");
    execFileSync("git", ["archive", `--output=${archive}`, "HEAD"], { cwd: root });
    execFileSync("tar", ["-xf", archive], { cwd: this.#project });
    execFileSync(process.execPath, ["tools/run/prepare.mjs", "--no-build"], {
      cwd: this.#project,
      // Make pnpm copy packages. With hard links, the `chown` below would also change the files in
      // the caller's pnpm store.
      env: { ...process.env, PATH: this.#bin, npm_config_package_import_method: "copy" },
      stdio: "pipe",
    });
    execFileSync("chown", ["-hR", `${NOBODY}:${NOBODY}`, this.#directory]);
  }

  /**
   * Starts a shell command in new network and PID namespaces. Killing it kills all of its
   * descendants.
   */
  start(command: string): RunningProgram {
    const namespaces = ["--net", "--pid", "--mount-proc", "--kill-child"];
    // The final `exit` stops the shell from replacing itself with the command. The shell thus
    // remains PID 1 and reaps orphaned processes.
    const init = ["sh", "-ec", `${NETWORK_SETUP}\n"$@"\nexit`, "sh"];
    const words = [...namespaces, ...init, ...this.#asUser(command)];
    return new RunningProgram("unshare", words, {}, command);
  }

  /** Starts a shell command in a running program's network namespace, like a second terminal. */
  startBeside({ pid }: RunningProgram, command: string): RunningProgram {
    const words = [`--net=/proc/${pid}/ns/net`, ...this.#asUser(command)];
    return new RunningProgram("nsenter", words, {}, command);
  }

  #asUser(command: string): string[] {
    const user = ["setpriv", `--reuid=${NOBODY}`, `--regid=${NOBODY}`, "--clear-groups"];
    const variables = [
      `PATH=${this.#bin}`,
      `HOME=${this.#home}`,
      `TMPDIR=${this.#directory}/tmp/`,
      "NO_COLOR=1",
      "npm_config_update_notifier=false",
    ];
    return [...user, "env", "-i", `--chdir=${this.#project}`, ...variables, "sh", "-c", command];
  }
}
