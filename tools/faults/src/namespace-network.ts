/**
 * A virtual network for fault injection: one network namespace per host, joined by a bridge.
 *
 * The caller must run in an isolated network namespace, where the bridge is created.
 * Needs root, `ip`, `unshare`, `nsenter` and `nft`.
 */
import { type ChildProcess, execFileSync, spawn, type SpawnOptions } from "node:child_process";
import { readFileSync } from "node:fs";

/** The IP address of the bridge. The hosts reach the test process at this address. */
export const switchAddress = "10.77.0.254";
/** The agents' RPC port. It is exempt from drop rules so that agents can always be observed. */
export const commandPort = 7373;

/** One machine of the test network: a network namespace that is connected to the bridge. */
export class TestHost {
  readonly address: string;
  readonly #holder: ChildProcess;
  /** The name of the host's veth interface on the bridge. */
  readonly #port: string;

  constructor(number: number) {
    this.address = `10.77.0.${number}`;
    this.#port = `port${number}`;
    this.#holder = spawn("unshare", ["--net", "cat"], {
      // `cat` holds the namespace open. It exits when this process dies and the pipe closes.
      stdio: ["pipe", "ignore", "ignore"],
    });
    const pid = String(this.#holder.pid);
    // Wait for `unshare` to exec `cat`, which shows that the namespace exists.
    while (!readFileSync(`/proc/${pid}/comm`, "utf8").startsWith("cat")) execFileSync("true");
    ip(`link add ${this.#port} type veth peer name eth0 netns ${pid}`);
    ip(`link set ${this.#port} master switch up`);
    this.#ip(`addr add ${this.address}/24 dev eth0`);
    this.#ip("link set eth0 up");
    this.#ip("link set lo up");
  }

  /** Starts a program on this host. */
  spawn(executable: string, args: readonly string[], options: SpawnOptions): ChildProcess {
    return spawn("nsenter", [this.#namespace, "--", executable, ...args], options);
  }

  /**
   * Drops arriving packets.
   *
   * @param rules - nftables input rules, such as `ip saddr 10.77.0.1 drop`. They replace the
   * previous rules, so an empty array restores all traffic.
   */
  drop(rules: readonly string[]): void {
    const chain = [
      `tcp dport ${commandPort} accept`,
      `tcp sport ${commandPort} accept`,
      "iif lo accept",
      ...rules,
    ].join("\n");
    const table = `table inet faults\ndelete table inet faults\ntable inet faults {
      chain input { type filter hook input priority 0; policy accept;\n${chain}\n}\n}\n`;
    execFileSync("nsenter", [this.#namespace, "--", "nft", "-f", "-"], { input: table });
  }

  /** Simulates unplugging or reconnecting the host's network cable. */
  setLink(state: "up" | "down"): void {
    ip(`link set ${this.#port} ${state}`);
  }

  /** The number of UDP packets that this host has sent so far. */
  get datagramsSent(): number {
    const lines = readFileSync(`/proc/${this.#holder.pid}/net/snmp`, "utf8").split("\n");
    const [names = "", values = ""] = lines.filter((line) => line.startsWith("Udp: "));
    return Number(values.split(" ")[names.split(" ").indexOf("OutDatagrams")]);
  }

  close(): void {
    this.#holder.kill("SIGKILL");
  }

  get #namespace(): string {
    return `--net=/proc/${this.#holder.pid}/ns/net`;
  }

  #ip(args: string): void {
    execFileSync("nsenter", [this.#namespace, "--", "ip", ...args.split(" ")]);
  }
}

function ip(args: string): void {
  execFileSync("ip", args.split(" "));
}

/** Creates the bridge and `count` hosts. The hosts can reach each other and this process. */
export function createHosts(count: number): TestHost[] {
  ip("link set lo up");
  ip("link add switch type bridge");
  ip(`addr add ${switchAddress}/24 dev switch`);
  ip("link set switch up");
  return Array.from({ length: count }, (_, index) => new TestHost(index + 1));
}
