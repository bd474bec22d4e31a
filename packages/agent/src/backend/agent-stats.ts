/**
 * Builds the response to the `stats` command, with the same groups and keys as HashiCorp Serf.
 *
 * Source: RPC specification §5.1, stats.
 */
import { availableParallelism, cpus } from "node:os";
import type { RunningSerf } from "@x/serf/node";
import type { HandlerSpec } from "../handler/handler-spec.ts";
import type { BackendStats } from "../rpc/server/requests/backend.ts";

type Group = BackendStats[string];

/** Maps Node's CPU architecture names to Go's. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386" };

/**
 * A cache of the `runtime` section of the `stats` response. This section never changes and is the
 * slowest to compute.
 */
let runtimeGroup: Group | undefined;

function runtimeStats(): Group {
  return {
    os: process.platform === "win32" ? "windows" : process.platform,
    arch: ARCHITECTURES[process.arch] ?? process.arch,
    version: `node${process.version}`,
    max_procs: String(availableParallelism()),
    goroutines: "1",
    cpu_count: String(cpus().length),
  };
}

/** Collects an agent's statistics, caching the groups that rarely change. */
export class AgentStats {
  readonly #serf: RunningSerf;
  #self: { readonly revision: number; readonly agent: Group; readonly tags: Group } | undefined;
  #scripts: { readonly of: readonly HandlerSpec[]; readonly group: Group } | undefined;

  constructor(serf: RunningSerf) {
    this.#serf = serf;
  }

  /**
   * Returns the statistics in the groups `agent`, `runtime`, `serf`, `tags` and `event_handlers`.
   *
   * @param more - additional entries for the `agent` group.
   */
  read(handlers: readonly HandlerSpec[], more?: Group): BackendStats {
    const revision = this.#serf.memberRevision;
    if (this.#self?.revision !== revision) {
      const { name, tags } = this.#serf.localMember;
      this.#self = { revision, agent: Object.freeze({ name }), tags: Object.freeze({ ...tags }) };
    }
    if (this.#scripts?.of !== handlers)
      this.#scripts = { of: handlers, group: scriptsOf(handlers) };
    return {
      agent: more === undefined ? this.#self.agent : { ...this.#self.agent, ...more },
      runtime: (runtimeGroup ??= runtimeStats()),
      serf: this.#serf.stats(),
      tags: this.#self.tags,
      event_handlers: this.#scripts.group,
    };
  }
}

function scriptsOf(handlers: readonly HandlerSpec[]): Group {
  return Object.freeze(
    Object.fromEntries(
      handlers.map(({ filter, script }) => [`${filter.event}:${filter.name}`, script]),
    ),
  );
}
