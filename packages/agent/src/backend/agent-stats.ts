/**
 * Statistics about an agent, with the groups and names of the reference.
 *
 * Source: RPC specification §5.1, stats.
 */
import { availableParallelism, cpus } from "node:os";
import type { RunningSerf } from "@x/serf/node";
import type { HandlerSpec } from "../handler/handler-spec.ts";
import type { BackendStats } from "../rpc/server/requests/backend.ts";

type Group = BackendStats[string];

/** The reference's names for processor architectures. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386" };

/**
 * Values that never change. They are read once, since reading them takes longer than all others.
 */
let machine: Group | undefined;

function machineFacts(): Group {
  return {
    os: process.platform === "win32" ? "windows" : process.platform,
    arch: ARCHITECTURES[process.arch] ?? process.arch,
    version: `node${process.version}`,
    max_procs: String(availableParallelism()),
    goroutines: "1",
    cpu_count: String(cpus().length),
  };
}

/** The statistics of one agent. Groups that rarely change are made again only after a change. */
export class AgentStats {
  readonly #serf: RunningSerf;
  #self: { readonly revision: number; readonly agent: Group; readonly tags: Group } | undefined;
  #scripts: { readonly of: readonly HandlerSpec[]; readonly group: Group } | undefined;

  constructor(serf: RunningSerf) {
    this.#serf = serf;
  }

  /**
   * @param more - further keys of the group `agent`.
   * @returns the groups `agent`, `runtime`, `serf`, `tags` and `event_handlers`. All values are texts.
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
      runtime: (machine ??= machineFacts()),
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
