/**
 * Debian containers that boot systemd under `systemd-nspawn`. The host does not need to run
 * systemd.
 */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { until } from "@x/test-support";
import type { Pod, PodNetwork, PodProcess } from "../../../src/pod-network.ts";
import { root } from "@x/test-support/recipe-cluster";

const execute = promisify(execFile);

const DEBOOTSTRAP_ARGUMENTS = [
  "--variant=minbase",
  // The containers run the host's `node`, and Node 26 needs libatomic1.
  // debootstrap cannot resolve the virtual package through which Ansible needs python3-cffi-backend.
  "--include=systemd,systemd-sysv,systemd-resolved,dbus,haproxy,socat,procps,openssl,curl,iproute2,sudo,libatomic1,ansible-core,python3-cffi-backend,openssh-server,python3-apt",
  "bookworm",
];
/**
 * Builds the archive `$0`. It runs under `flock`, so that concurrent test files build only once.
 * The mount namespace keeps an interrupted debootstrap from leaving /proc mounted.
 */
const BUILD_IMAGE = `if [ -e "$0" ]; then exit; fi
  rm -rf "$0.d"
  unshare --mount debootstrap "$@" "$0.d"
  tar -cf "$0.partial" --exclude='*.deb' -C "$0.d" .
  mv "$0.partial" "$0"
  rm -r "$0.d"`;
const COMMAND_TIMEOUT_MS = 180_000;
/** With `--keep-unit`, systemd-nspawn exits with this code instead of rebooting by itself. */
const REBOOT_EXIT_CODE = 133;

/**
 * Returns the path of a root file system archive, which is built on first use and kept in `.cache`.
 */
async function debianImage(): Promise<string> {
  const hash = createHash("sha256").update(DEBOOTSTRAP_ARGUMENTS.join(" ")).digest("hex");
  const image = join(root, ".cache", `debian-${hash.slice(0, 8)}.tar`);
  mkdirSync(dirname(image), { recursive: true });
  const build = ["sh", "-ec", BUILD_IMAGE, image, ...DEBOOTSTRAP_ARGUMENTS];
  await execute("flock", [`${image}.lock`, ...build]);
  return image;
}

/**
 * Returns this process's cgroup directories in the hierarchies that systemd uses to track services.
 */
function ownCgroups(): string[] {
  const table = readFileSync("/proc/self/cgroup", "utf8");
  const unified = /^0::(.*)/m.exec(table)?.[1] ?? "";
  const legacy = /:name=systemd:(.*)/.exec(table)?.[1] ?? "";
  return [unified, `unified/${unified}`, `systemd/${legacy}`]
    .map((path) => join("/sys/fs/cgroup", path))
    .filter((path) => existsSync(join(path, "cgroup.procs")));
}

/**
 * A container that simulates one machine. Its commands run in `/mnt`, which is the `shared`
 * directory of the pod network.
 */
export class Container {
  readonly name: string;
  readonly address: string;
  readonly #network: PodNetwork;
  readonly #pod: Pod;
  readonly #directory: string;
  readonly #shared: string;
  /**
   * The container's cgroup directories, quoted for the shell. Each container needs its own cgroup
   * subtree, because its systemd would otherwise manage the other containers' services.
   */
  readonly #cgroups: string;
  #nspawn: PodProcess | undefined;

  private constructor(network: PodNetwork, pod: Pod, name: string, number: number) {
    this.name = name;
    this.address = network.address(number);
    this.#network = network;
    this.#pod = pod;
    this.#directory = join(network.folder, name);
    this.#shared = join(network.folder, "shared");
    this.#cgroups = ownCgroups()
      .map((parent) => `'${parent}/${basename(network.folder)}-${name}'`)
      .join(" ");
  }

  static async create(network: PodNetwork, name: string, number: number): Promise<Container> {
    const pod = await network.addPod(number);
    const container = new Container(network, pod, name, number);
    const directory = container.#directory;
    // A tmpfs makes dpkg fast, and disappears with the pod's mount namespace.
    await pod.shell(`mkdir -p ${directory}; mount -t tmpfs tmpfs ${directory}; cd ${directory}
      tar --numeric-owner -xf '${await debianImage()}'
      echo ${name} > etc/hostname; echo 127.0.0.1 localhost ${name} > etc/hosts; : > etc/machine-id
      cp --remove-destination ${network.resolverFile} etc/resolv.conf
      rm -f etc/systemd/system/timers.target.wants/*
      mount -t tmpfs tmpfs /run`);
    return container;
  }

  async boot(): Promise<void> {
    // serf-resolved.service needs CAP_NET_ADMIN to create its interface in the pod's namespace.
    const script = `for cgroup in ${this.#cgroups}; do mkdir "$cgroup"; echo $$ > "$cgroup/cgroup.procs"; done
      exec systemd-nspawn --boot --register=no --keep-unit --console=read-only --resolv-conf=off \
        --link-journal=no --capability=CAP_NET_ADMIN --directory=${this.#directory} \
        --bind=${this.#shared}:/mnt '--bind-ro=${process.execPath}:/usr/local/bin/node'`;
    const nspawn = this.#pod.start({ executable: "sh", words: ["-ec"] }, [script]);
    this.#nspawn = nspawn;
    const hasBooted = (): boolean => {
      if (nspawn.child.exitCode !== null) throw new Error(nspawn.output());
      return /Reached target.*Multi-User/i.test(nspawn.output());
    };
    await until(`${this.name} boots`, hasBooted, COMMAND_TIMEOUT_MS);
  }

  async reboot(): Promise<void> {
    // Ignore a failure of the command, because the shutdown may kill systemctl before it returns.
    await this.succeeds("systemctl reboot");
    if ((await this.#nspawn?.ended) !== REBOOT_EXIT_CODE) throw new Error(this.#nspawn?.output());
    await this.#removeCgroups();
    await this.boot();
  }

  /**
   * Runs a script as root, and returns its output.
   *
   * @throws if a command fails. The error includes the output.
   */
  run(script: string, timeoutMs: number = COMMAND_TIMEOUT_MS): Promise<string> {
    const namespaces = [
      `--target=${this.#initPid()}`,
      "--mount",
      "--uts",
      "--ipc",
      "--net",
      "--pid",
    ];
    const words = [...namespaces, "bash", "-ec", `exec 2>&1; cd /mnt\n${script}`];
    const options = {
      env: { PATH: "/usr/local/bin:/usr/sbin:/usr/bin" },
      timeout: timeoutMs,
    };
    return new Promise((resolve, reject) => {
      execFile("nsenter", words, options, (error, stdout, stderr) => {
        if (error) reject(new Error(`${this.name}: ${stdout}${stderr}`, { cause: error }));
        else resolve(stdout.trim());
      });
    });
  }

  succeeds(script: string): Promise<boolean> {
    return this.run(script).then(
      () => true,
      () => false,
    );
  }

  /** Repeats a script until it succeeds. */
  eventually(script: string): Promise<void> {
    return until(`${this.name}: ${script}`, () => this.succeeds(script), 90_000);
  }

  /** Kills every process in the container. */
  async powerOff(): Promise<void> {
    if (this.#nspawn === undefined) return;
    if (this.#nspawn.child.exitCode === null) process.kill(this.#initPid(), "SIGKILL");
    await this.#nspawn.ended;
    this.#nspawn = undefined;
    await this.#removeCgroups();
  }

  /** Powers the container off and discards its disk. Another can then take its name and address. */
  async destroy(): Promise<void> {
    await this.powerOff();
    await this.#network.removePod(this.#pod);
  }

  #initPid(): number {
    const pid = this.#nspawn?.child.pid;
    return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8"), 10);
  }

  async #removeCgroups(): Promise<void> {
    await this.#pod.shell(`find ${this.#cgroups} -type d -delete`);
  }
}
