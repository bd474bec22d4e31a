/** Runs Consul and our agent behind the same HTTP client, for differential tests. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "./index.ts";
import { AgentGroup, type AgentProcess } from "./agent-process.ts";
import { quietConsul } from "./conda-programs.ts";
import { ourProgram } from "./programs.ts";
import { RunningProgram } from "./running-program.ts";

export interface ApiResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  /** The `X-Consul-Index` header, or 0 if it is absent. */
  readonly index: number;
}

/** The fields of a `health/service` entry that the tests use. */
export interface ServiceEntry {
  readonly Node: { readonly Node: string };
  readonly Service: { readonly ID: string };
  readonly Checks: readonly { readonly CheckID: string; readonly Status: string }[];
}

/** A minimal Consul API client. Paths are relative to `/v1/`. */
export class ConsulApi {
  /** The address of the HTTP API, as `ip:port`. */
  readonly address: string;
  readonly #headers: Record<string, string>;

  constructor(address: string, token?: string) {
    this.address = address;
    this.#headers = token === undefined ? {} : { "x-consul-token": token };
  }

  async ask(
    method: string,
    path: string,
    body?: unknown,
    signal?: AbortSignal,
  ): Promise<ApiResponse> {
    const response = await fetch(`http://${this.address}/v1/${path}`, {
      method,
      headers: this.#headers,
      ...(signal && { signal }),
      ...(body !== undefined && { body: Buffer.from(JSON.stringify(body)) }),
    });
    const { status, headers } = response;
    const index = Number(headers.get("x-consul-index"));
    return { status, headers, index, text: await response.text() };
  }

  get(path: string, signal?: AbortSignal): Promise<ApiResponse> {
    return this.ask("GET", path, undefined, signal);
  }

  /**
   * Sends a PUT request with an optional JSON body.
   *
   * @throws {Error} unless the status is 200.
   */
  async put(path: string, body?: unknown): Promise<void> {
    const { status, text } = await this.ask("PUT", path, body);
    if (status !== 200) throw new Error(`PUT ${path}: ${status} ${text}`);
  }

  /** Returns the sorted IDs of the passing instances, or `undefined` if the request fails. */
  async passing(service: string): Promise<readonly string[] | undefined> {
    const response = await this.get(`health/service/${service}?passing`).catch(() => undefined);
    return response?.status === 200 ? idsIn(response) : undefined;
  }
}

/** Extracts the sorted instance IDs from a `health/service` response. */
export function idsIn({ text }: ApiResponse): readonly string[] {
  return (JSON.parse(text) as ServiceEntry[]).map(({ Service }) => Service.ID).toSorted();
}

/** One of our agents, and a client for its Consul-compatible API. */
export interface OurMember {
  readonly agent: AgentProcess;
  readonly api: ConsulApi;
}

/** Starts agents and other processes on loopback, and kills them all on `close`. */
export class ConsulLab {
  readonly folder: string = mkdtempSync(join(tmpdir(), "serf-consul-"));
  readonly agents: AgentGroup = new AgentGroup();
  readonly #programs: RunningProgram[] = [];

  run(executable: string, args: readonly string[], env?: Record<string, string>): RunningProgram {
    const program = new RunningProgram(executable, args, env);
    this.#programs.push(program);
    return program;
  }

  /** Starts a cluster of our agents. `meta` becomes each member's tags. */
  async startOurs(
    nodes: readonly string[],
    { meta = {}, flags = [] }: { meta?: Record<string, string>; flags?: readonly string[] } = {},
  ): Promise<OurMember[]> {
    const members: OurMember[] = [];
    for (const node of nodes) {
      const api = new ConsulApi(`127.0.0.1:${await freePort()}`);
      const own = [
        `-consul-addr=${api.address}`,
        ...Object.entries(meta).map(([key, value]) => `-tag=${key}=${value}`),
        ...members.slice(0, 1).map(({ agent }) => `-join=${agent.bind}`),
      ];
      const agent = await this.agents.start(ourProgram(), { node, flags: [...own, ...flags] });
      members.push({ agent, api });
    }
    return members;
  }

  /** Starts a Consul cluster. The first node is the server, and serves DNS on `dnsPort`. */
  async startConsul(
    executable: string,
    nodes: readonly string[],
    { meta = {}, dnsPort = -1 }: { meta?: Record<string, string>; dnsPort?: number } = {},
  ): Promise<ConsulApi[]> {
    const seedPort = await freePort();
    const starts = nodes.map(async (node, position) => {
      const isServer = position === 0;
      const ports = {
        http: await freePort(),
        server: await freePort(),
        serf_lan: isServer ? seedPort : await freePort(),
        serf_wan: -1,
        dns: isServer ? dnsPort : -1,
      };
      const config = {
        ...quietConsul,
        ...(isServer
          ? { server: true, bootstrap: true }
          : { retry_join: [`127.0.0.1:${seedPort}`], retry_interval: "200ms" }),
        node_name: node,
        node_meta: meta,
        bind_addr: "127.0.0.1",
        data_dir: join(this.folder, `consul-${ports.http}`),
        performance: { raft_multiplier: 1 },
        limits: { http_max_conns_per_client: 2_000 },
        ports,
      };
      writeFileSync(`${config.data_dir}.json`, JSON.stringify(config));
      const agent = this.run(executable, ["agent", `-config-file=${config.data_dir}.json`]);
      await agent.sees("Synced node info");
      return new ConsulApi(`127.0.0.1:${ports.http}`);
    });
    const apis = await Promise.all(starts);
    await until("Consul has checked all its nodes", async () => {
      const response = await apis[0]?.get("health/state/passing");
      return response?.text.match(/serfHealth/g)?.length === nodes.length;
    });
    return apis;
  }

  async close(): Promise<void> {
    await Promise.all([this.agents.close(), ...this.#programs.map((program) => program.kill())]);
    rmSync(this.folder, { recursive: true, force: true });
  }
}
