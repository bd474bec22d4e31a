/** Emulates a developer's machine with minimal tools and networking. Needs Linux and root. */
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { programOnPath } from "@x/test-support/programs";
import { RunningProgram } from "@x/test-support/running-program";
import { root } from "../../bundle/workspace.mjs";

/** Utilities that macOS, slim container images and BusyBox all provide. */
const UTILITIES =
  `awk basename cat chmod cp cut date dd dirname echo env false grep head id ln ls mkdir
  mkfifo mknod mv od printf readlink rm sed seq sh sleep sort tail tee test touch tr true uname wc
  xargs yes`.split(/\s+/);

/** Additional utilities, for tests that run only on Linux. */
const LINUX_UTILITIES = ["setsid", "timeout"];

export interface HostProfile {
  readonly uid: number;
  /** Programs on the `PATH` besides Node, npm and the utilities. */
  readonly programs: readonly string[];
  readonly usesBusybox: boolean;
  readonly variables: readonly string[];
  /** A script that configures the host's namespaces. It runs as root in a scratch directory. */
  readonly setup: string;
}

/** A user without root or IPv6. As on macOS, loopback is `lo0`, and 127.0.0.2 cannot be bound. */
export const laptop: HostProfile = {
  uid: 65_534,
  programs: ["bash", "zsh"],
  usesBusybox: false,
  variables: ["NO_COLOR=1"],
  setup: `
    [ ! -d /proc/sys/net/ipv6 ] || echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6
    ip link set lo name lo0
    ip link set lo0 up
    ip route del local 127.0.0.0/8 dev lo0 table local`,
};

/**
 * A busy CI service's container: root without capabilities, BusyBox, a strict umask, two addresses
 * for `localhost`, a search domain with a wildcard record, and variables meant for other programs.
 */
export const container: HostProfile = {
  uid: 0,
  programs: [],
  usesBusybox: true,
  variables: [
    "CI=true",
    "FORCE_COLOR=1",
    "NODE_ENV=production",
    "SERF_RPC_ADDR=127.0.0.1:1",
    "SERF_RPC_AUTH=other",
  ],
  setup: `
    ip link set lo up
    printf '127.0.0.1 localhost\\n::1 localhost\\n' > hosts
    printf 'search office.test\\nnameserver 127.0.0.2\\n' > resolv.conf
    mount --bind hosts /etc/hosts
    mount --bind resolv.conf /etc/resolv.conf
    dnsmasq -C /dev/null -R -h -z -a 127.0.0.2 --pid-file= -A /office.test/127.0.0.3 -A '/#/'
    for core in $(seq "$(nproc)"); do yes > /dev/null & done
    umask 077`,
};

export class MinimalHost {
  readonly #directory: string;
  readonly #profile: HostProfile;
  readonly #home: string;
  readonly #project: string;
  readonly #bin: string;

  /** @param directory - an empty directory outside any Git repository. */
  constructor(directory: string, profile: HostProfile) {
    this.#profile = profile;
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
    // The user has installed this project's `serf`.
    symlinkSync(join(this.#project, "serf"), join(this.#bin, "serf"));
    const { programs, usesBusybox, uid } = this.#profile;
    const utilities = [...UTILITIES, ...LINUX_UTILITIES];
    for (const name of ["npm", "npx", "printenv", ...programs, ...utilities]) {
      const path = programOnPath(usesBusybox && utilities.includes(name) ? "busybox" : name);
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
    for (const stray of [".pnpm-store", ".vscode"]) {
      mkdirSync(join(this.#project, stray), { recursive: true });
      writeFileSync(join(this.#project, stray, "settings.json"), '{"formatted":    false}');
    }
    execFileSync("chown", ["-hR", `${uid}:${uid}`, this.#directory]);
  }

  /**
   * Starts a shell command in new network and PID namespaces. Killing it kills all of its
   * descendants.
   */
  start(command: string): RunningProgram {
    const namespaces = ["--net", "--pid", "--mount-proc", "--kill-child"];
    // The final `exit` stops the shell from replacing itself with the command. The shell thus
    // remains PID 1 and reaps orphaned processes.
    const init = ["sh", "-ec", `cd "$0"\n${this.#profile.setup}\n"$@"\nexit`, this.#directory];
    const words = [...namespaces, ...init, ...this.#asUser(command)];
    return new RunningProgram("unshare", words, {}, command);
  }

  /** Starts a shell command in a running program's network namespace, like a second terminal. */
  startBeside({ pid }: RunningProgram, command: string): RunningProgram {
    const words = [`--net=/proc/${pid}/ns/net`, ...this.#asUser(command)];
    return new RunningProgram("nsenter", words, {}, command);
  }

  #asUser(command: string): string[] {
    const { uid } = this.#profile;
    const user = [
      "setpriv",
      "--bounding-set=-all",
      `--reuid=${uid}`,
      `--regid=${uid}`,
      "--clear-groups",
    ];
    const variables = [
      `PATH=${this.#bin}`,
      `HOME=${this.#home}`,
      `TMPDIR=${this.#directory}/tmp/`,
      ...this.#profile.variables,
      "npm_config_update_notifier=false",
    ];
    return [...user, "env", "-i", `--chdir=${this.#project}`, ...variables, "sh", "-c", command];
  }
}
