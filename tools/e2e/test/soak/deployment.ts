/**
 * The processes of one soak test: an agent on loopback, and the consumers that the test asks for.
 */
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { connectRpc, type RpcClient } from "@x/agent/rpc-client";
import { freePort, until } from "@x/test-support";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { ourProgram, type Program } from "@x/test-support/programs";
import { MeasuredProcess } from "./measured-process.ts";

/**
 * A process that a test can run alongside the agent: `serf ui`, `serf dns`, `serf render` or
 * `application.mjs`.
 */
export type Consumer = "ui" | "dns" | "render" | "application";

const HOST = "127.0.0.1";
const SERF = ourProgram();
const APPLICATION: Program = {
  ...SERF,
  words: [join(import.meta.dirname, "application.mjs")],
};
const ENCRYPT_KEY = "5K9OtfP7efFrNKe5WCQvXvnaXJ5cWP0SvXiwe0kkjM4=";
/** Departed members are reaped after this time instead of after a day. */
const REAP_AFTER_MS = 1_000;
const CLUSTER_SETTINGS = {
  encrypt_key: ENCRYPT_KEY,
  reconnect_timeout: `${REAP_AFTER_MS}ms`,
  tombstone_timeout: `${REAP_AFTER_MS}ms`,
};
const START_TIMEOUT_MS = 180_000;
const TEMPLATE = `{% for member in members %}{{ member.name }} {{ member.tags.version }}{% endfor %}
{% for instance in services.web %}{{ instance.id }}{% endfor %}`;
const PORT_NAMES = [
  "gossip",
  "rpc",
  "http",
  "consul",
  "dns",
  "uiHttp",
  "uiConsul",
  "standaloneDns",
  "proxy",
  "backend",
  "closed",
] as const;

type PortName = (typeof PORT_NAMES)[number];

export class Deployment {
  readonly processes: MeasuredProcess[] = [];
  /** The HTTP server that the health checks call. It never responds to a request for `/hang`. */
  readonly #backend = createHttpServer(({ url = "" }, response) => {
    if (url !== "/hang") response.end(url);
  });
  readonly #directory = mkdtempSync(join(tmpdir(), "serf-soak-"));
  readonly #ports = new Map<PortName, number>();
  /** Consumers reach the agent through this proxy, so that a test can drop their connections. */
  readonly #proxy = createServer({ noDelay: true }, (socket) => this.#forward(socket));
  readonly #proxied = new Set<Socket>();
  readonly #peers = new AgentGroup();
  readonly #hasProbes: boolean;
  #client: RpcClient | undefined;

  /** Without probes, the processes run exactly as in production, and cannot report their heaps. */
  constructor({ hasProbes }: { readonly hasProbes: boolean }) {
    this.#hasProbes = hasProbes;
  }

  get client(): RpcClient {
    if (this.#client === undefined) throw new Error("the agent has not been started");
    return this.#client;
  }

  /** The options of an embedded member that joins the agent. */
  get #memberOptions() {
    return {
      bind: `${HOST}:0`,
      join: this.address("gossip"),
      encryptKey: ENCRYPT_KEY,
      reconnectTimeoutMs: REAP_AFTER_MS,
      tombstoneTimeoutMs: REAP_AFTER_MS,
    };
  }

  port(name: PortName): number {
    return this.#ports.get(name) ?? 0;
  }

  address(name: PortName): string {
    return `${HOST}:${this.port(name)}`;
  }

  async start(consumers: readonly Consumer[]): Promise<void> {
    for (const name of PORT_NAMES) this.#ports.set(name, await freePort());
    await this.#listen(this.#backend, "backend");
    await this.#listen(this.#proxy, "proxy");
    const words = ["agent", `-config-file=${this.writeConfig("initial")}`];
    await this.#launch("agent", SERF, words, (output) => output.includes("Log data will now"));
    this.#client = await connectRpc({ address: this.address("rpc") });
    await Promise.all(consumers.map((name) => this.#startConsumer(name)));
  }

  /**
   * Writes the agent's configuration file, and returns its path.
   *
   * @param version - a string to embed in a tag, a handler, a service and a health check, so that a
   *   reload with a new version changes all four.
   */
  writeConfig(version: string): string {
    const check = { http: `http://${this.address("backend")}/${version}`, timeout: "20s" };
    const config = {
      ...CLUSTER_SETTINGS,
      node_name: "agent",
      bind: this.address("gossip"),
      rpc_addr: this.address("rpc"),
      http_addr: this.address("http"),
      consul_addr: this.address("consul"),
      dns_addr: this.address("dns"),
      statsd_addr: this.address("closed"),
      snapshot_path: join(this.#directory, "snapshot"),
      tags: { version },
      event_handlers: ["query:cat=cat", `user:${version}=true`],
      services: [
        { name: "web", id: `web-${version}`, port: this.port("backend"), check },
        { name: "batch", check: { ttl: "1h" } },
      ],
    };
    return this.#writeFile("agent.json", JSON.stringify(config));
  }

  /** Starts another agent, which joins the first one and announces a service. */
  startPeer(node: string): Promise<AgentProcess> {
    const config = JSON.stringify({
      ...CLUSTER_SETTINGS,
      start_join: [this.address("gossip")],
      // The test keeps all of a peer's output in memory.
      log_level: "warn",
      tags: { version: "initial" },
      services: [{ name: node, port: 80 }],
    });
    const flags = [`-config-file=${this.#writeFile(`${node}.json`, config)}`];
    return this.#peers.start(SERF, { node, flags });
  }

  /** Runs a command of `application.mjs`. */
  inApplication(command: string, argument: string): Promise<unknown> {
    const application = this.processes.find(({ name }) => name === "application");
    if (application === undefined) throw new Error("this deployment has no application");
    return application.request(command, argument);
  }

  /** Drops the RPC connections of all consumers, and waits until they are reading again. */
  async dropConnections(): Promise<void> {
    for (const socket of this.#proxied) socket.destroy();
    this.#proxied.clear();
    // After its first read, each consumer opens a second connection for long polling.
    const count = 2 * (this.processes.length - 1);
    await until("the consumers reconnect", () => this.#proxied.size >= count);
  }

  async close(): Promise<void> {
    await this.#client?.close();
    await Promise.all(this.processes.map((each) => each.kill()));
    await this.#peers.close();
    this.#backend.close();
    this.#proxy.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #startConsumer(name: Consumer): Promise<void> {
    const address = this.address("proxy");
    const command = [name, `-rpc-addr=${address}`];
    const announces = (port: PortName) => (output: string) => output.includes(this.address(port));
    switch (name) {
      case "ui":
        command.push(`-http-addr=${this.address("uiHttp")}`);
        command.push(`-consul-addr=${this.address("uiConsul")}`);
        return this.#launch(name, SERF, command, announces("uiConsul"));
      case "dns":
        command.push(`-dns-addr=${this.address("standaloneDns")}`);
        return this.#launch(name, SERF, command, announces("standaloneDns"));
      case "render": {
        const source = this.#writeFile("template.liquid", TEMPLATE);
        const target = join(this.#directory, "rendered");
        command.push("-wait=10ms:100ms", `-template=${source}:${target}:true`);
        return this.#launch(name, SERF, command, () => existsSync(target));
      }
      case "application": {
        const words = [JSON.stringify({ address, memberOptions: this.#memberOptions })];
        return this.#launch(name, APPLICATION, words, (output) =>
          output.includes("application ready"),
        );
      }
    }
  }

  #launch(
    name: string,
    program: Program,
    words: readonly string[],
    isReady: (output: string) => boolean,
  ): Promise<void> {
    const child = new MeasuredProcess(name, program, words, this.#hasProbes);
    this.processes.push(child);
    return until(`${name} starts`, () => isReady(child.output), START_TIMEOUT_MS);
  }

  #forward(socket: Socket): void {
    const upstream = connect({ host: HOST, port: this.port("rpc"), noDelay: true });
    this.#proxied.add(socket);
    pipeline(socket, upstream, socket, () => this.#proxied.delete(socket));
  }

  async #listen(server: Server, name: PortName): Promise<void> {
    await once(server.listen(this.port(name), HOST), "listening");
  }

  #writeFile(name: string, content: string): string {
    const path = join(this.#directory, name);
    writeFileSync(path, content);
    return path;
  }
}
