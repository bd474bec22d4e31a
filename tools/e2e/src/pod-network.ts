/**
 * Simulates pods with network namespaces. The pods are connected by a bridge (the switch) in
 * another isolated namespace, which also runs a DNS server.
 *
 * Needs root, `ip`, `unshare`, `nsenter`, `dnsmasq` and `curl`.
 */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { reportMissing } from "@x/test-support";
import type { Program } from "@x/test-support/programs";

/** The IP version. IPv6 pods get global addresses from the documentation range. */
export type Family = "IPv4" | "IPv6";

/** A process that was started in a pod. */
export interface PodProcess {
  readonly child: ChildProcess;
  /** Standard output and standard error so far. */
  readonly output: () => string;
  /** Resolves with the exit code. */
  readonly ended: Promise<number | null>;
}

/** A simulated pod: a network namespace, a mount namespace, and the processes that run in them. */
export class Pod {
  /**
   * The process that keeps the namespaces alive. It exits when its stdin closes, so it cannot
   * outlive the test process.
   */
  readonly #holder = spawn("unshare", ["--net", "--mount", "sh", "-c", "echo; exec cat"]);
  readonly #isOpen = once(this.#holder.stdout, "data");
  readonly #processes: PodProcess[] = [];

  get pid(): number {
    return this.#holder.pid ?? 0;
  }

  /** Runs a shell script in the pod and returns its output. */
  async shell(script: string): Promise<string> {
    await this.#isOpen;
    const args = [...this.#entering, "sh", "-ec", script];
    return (await promisify(execFile)("nsenter", args)).stdout;
  }

  /** Starts a process. Await a `shell` call first, to ensure that the namespaces exist. */
  start(
    program: Pick<Program, "executable" | "words">,
    args: readonly string[],
    env = {},
  ): PodProcess {
    const line = [...this.#entering, program.executable, ...program.words, ...args];
    const child = spawn("nsenter", line, { env: { ...process.env, ...env } });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (text) => (output += String(text)));
    const ended = once(child, "exit").then(() => child.exitCode);
    const started = { child, output: () => output, ended };
    this.#processes.push(started);
    return started;
  }

  /** Signals all processes in the pod and waits for them to exit. */
  async stop(signal: NodeJS.Signals): Promise<void> {
    const processes = this.#processes.splice(0);
    for (const { child } of processes) child.kill(signal);
    await Promise.all(processes.map(({ ended }) => ended));
  }

  /** Removes the pod. Packets sent to its address then get no response. */
  async close(): Promise<void> {
    await this.stop("SIGKILL");
    await this.shell("ip link del eth0 2>/dev/null || true");
    this.#holder.kill("SIGKILL");
  }

  get #entering(): readonly string[] {
    return [`--target=${this.pid}`, "--net", "--mount", "--"];
  }
}

const SWITCH_NUMBER = 254;

/**
 * A simulated pod network: a bridge, a DNS server (dnsmasq), and the pods connected to the bridge.
 */
export class PodNetwork implements AsyncDisposable {
  /** A temporary directory for the test, which is removed on disposal. */
  readonly folder: string = mkdtempSync(join(tmpdir(), "pods-"));
  /** The file that is mounted as `/etc/resolv.conf` in every pod. */
  readonly resolverFile: string = join(this.folder, "resolv.conf");
  readonly switch: Pod = new Pod();
  readonly #family: Family;
  readonly #pods = new Set<Pod>();
  #nameServer: PodProcess | undefined;

  private constructor(family: Family) {
    this.#family = family;
  }

  /**
   * Creates the bridge and starts the DNS server.
   *
   * @param nameServerFlags - extra flags for dnsmasq, for example to define SRV records.
   */
  static async start(family: Family, nameServerFlags: readonly string[] = []): Promise<PodNetwork> {
    const network = new PodNetwork(family);
    await network.switch.shell(`ip link set lo up; ip link add switch type bridge
      ip addr add ${network.#withPrefix(SWITCH_NUMBER)} dev switch; ip link set switch up`);
    const search = "search prod.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5";
    writeFileSync(
      network.resolverFile,
      `nameserver ${network.address(SWITCH_NUMBER)}\n${search}\n`,
    );
    network.publish({});
    const hosts = `--addn-hosts=${join(network.folder, "hosts")}`;
    const flags = ["-d", "-C", "/dev/null", "-R", "-h", "--local=/#/", hosts, ...nameServerFlags];
    const server = network.switch.start({ executable: "dnsmasq", words: flags }, []);
    // Wait for dnsmasq's first output. `publish` reloads dnsmasq with SIGHUP, which would kill it
    // if the signal arrived before it had started up.
    await once(server.child.stderr ?? server.child, "data");
    network.#nameServer = server;
    return network;
  }

  /**
   * Returns the IP address of the pod with the given host number.
   *
   * @param number - 1 to 253.
   */
  address(number: number): string {
    return this.#family === "IPv4" ? `10.77.0.${number}` : `2001:db8::${number}`;
  }

  /** Creates a pod with the given host number and a default route to the switch. */
  async addPod(number: number): Promise<Pod> {
    const pod = new Pod();
    this.#pods.add(pod);
    await pod.shell(`ip link set lo up; mount --bind ${this.resolverFile} /etc/resolv.conf`);
    await this.switch.shell(`ip link add pod${pod.pid} type veth peer name eth0 netns ${pod.pid}
      ip link set pod${pod.pid} master switch up`);
    // Derive the MAC address from the IP address, so that ARP caches stay valid when a new pod
    // reuses an IP address.
    await pod.shell(`ip link set eth0 address 02:00:00:00:00:${number.toString(16)} up
      ip addr add ${this.#withPrefix(number)} dev eth0
      ip route add default via ${this.address(SWITCH_NUMBER)}`);
    return pod;
  }

  async removePod(pod: Pod): Promise<void> {
    this.#pods.delete(pod);
    await pod.close();
  }

  /** Replaces all DNS host records. `names` maps each host name to its pod numbers. */
  publish(names: Readonly<Record<string, readonly number[]>>): void {
    const lines = Object.entries(names).flatMap(([name, numbers]) =>
      numbers.map((number) => `${this.address(number)} ${name}\n`),
    );
    writeFileSync(join(this.folder, "hosts"), lines.join(""));
    this.#nameServer?.child.kill("SIGHUP");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#pods, this.switch].map((pod) => pod.close()));
    rmSync(this.folder, { recursive: true });
  }

  #withPrefix(number: number): string {
    return this.address(number) + (this.#family === "IPv4" ? "/24" : "/64 nodad");
  }
}

/** Checks whether simulated pods can run. If not, it warns, or throws in the full suite. */
export async function canRunPods(): Promise<boolean> {
  try {
    await promisify(execFile)("unshare", [
      "--net",
      "--mount",
      "sh",
      "-ec",
      "ip -V; dnsmasq -v; curl -V",
    ]);
    return true;
  } catch {
    reportMissing("Linux, root, and the programs unshare, ip, dnsmasq and curl");
    return false;
  }
}
