/**
 * Statistics about an agent, with the groups and names of the reference.
 *
 * Source: RPC specification §5.1, stats.
 */
import { availableParallelism, cpus } from "node:os";
import type { RunningSerf } from "@x/serf/node";
import type { HandlerSpec } from "../../../handler/handler-spec.ts";
import type { BackendStats } from "./rpc-backend.ts";

/** The reference's names for processor architectures. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386" };

/**
 * Values that never change. They are read once, since reading them takes longer than all others.
 */
let machine: Readonly<Record<string, string>> | undefined;

function machineFacts(): Readonly<Record<string, string>> {
  return {
    os: process.platform === "win32" ? "windows" : process.platform,
    arch: ARCHITECTURES[process.arch] ?? process.arch,
    version: `node${process.version}`,
    max_procs: String(availableParallelism()),
    goroutines: "1",
    cpu_count: String(cpus().length),
  };
}

/**
 * @returns the groups `agent`, `runtime`, `serf`, `tags` and `event_handlers`. All values are
 * texts.
 */
export function agentStats(serf: RunningSerf, handlers: readonly HandlerSpec[]): BackendStats {
  const scripts = handlers.map(({ filter, script }): [string, string] => [
    `${filter.event}:${filter.name}`,
    script,
  ]);
  const { name, tags } = serf.localMember;
  return {
    agent: { name },
    runtime: (machine ??= machineFacts()),
    serf: serf.stats(),
    tags,
    event_handlers: Object.fromEntries(scripts),
  };
}
