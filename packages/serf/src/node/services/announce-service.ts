/**
 * Service registration for applications, with graceful shutdown that drains traffic first.
 *
 * Read next: `program-services.ts`.
 */
import type { CheckState, InstanceEntry } from "@x/services/internal";
import { argumentKinds, checkArgument } from "../../core/arguments.ts";
import { type HasMember, unwrapMember } from "../unwrap-member.ts";
import type { StartedSerf } from "../running-serf.ts";
import {
  type AnnounceServiceOptions,
  checkAnnounceOptions,
  stateKind,
} from "./announce-options.ts";
import { FunctionHealthCheck } from "./function-health-check.ts";
import { delay, GracefulServer } from "./graceful-server.ts";
import { ProgramServices } from "./program-services.ts";

const DEFAULT_CHECK_INTERVAL_MS = 1_000;
const DEFAULT_CHECK_TIMEOUT_MS = 1_000;
const DEFAULT_DRAIN_MS = 1_500;
const DEFAULT_FINISH_MS = 10_000;

/** The shutdown progress shared by all services of one member. */
interface ShutdownState {
  /** One promise per stopping service, which settles once the service has finished its requests. */
  readonly finishing: Set<Promise<void>>;
  closed?: Promise<void>;
}

const shutdownStates = new WeakMap<StartedSerf, ShutdownState>();

/**
 * Announces a service instance to the cluster. If the instance has a `check`, the check runs once
 * before the announcement. A member can announce several instances.
 *
 * @param member - a running member, an agent, or a node returned by `startNode`. With an agent or
 *   node, the instance is added to the agent's service list.
 * @returns an idempotent shutdown function. It drains the member, waits for `drainMs`, lets
 *   `server` finish its requests, and then leaves and closes the member. If several instances stop
 *   concurrently, the member leaves once all their servers have finished.
 * @throws {TypeError | RangeError} for an invalid option, or the error of a `server` that cannot
 *   listen.
 *
 * @example
 * const server = createServer(serve).listen(8080);
 * const stop = await announceService(serf, { name: "web", server, check: () => database.ping() });
 * process.on("SIGTERM", () => void stop());
 */
export async function announceService(
  member: StartedSerf | HasMember<StartedSerf>,
  options: AnnounceServiceOptions,
): Promise<() => Promise<void>> {
  const serf = unwrapMember("announceService", member);
  checkAnnounceOptions(options);
  const { name, id, address, tags, meta, weight, state } = options;
  const { drainMs = DEFAULT_DRAIN_MS, finishMs = DEFAULT_FINISH_MS } = options;
  const server = options.server && new GracefulServer(options.server);
  if (server !== undefined) await server.listening(serf.clock);
  const port = options.port ?? server?.port;
  const check = checkOf(serf, options);
  const first = { state, check: check && (await check.runOnce()) };

  const services = ProgramServices.of(serf);
  // The cast is safe, because `undefined` fields are treated as omitted.
  const entry = { name, id, address, port, tags, meta, weight } as InstanceEntry;
  const added = services.add(entry, first);
  server?.warnIfUnreachable({ host: address ?? serf.localMember.endpoint.address, port });
  check?.repeat((result) => services.report(added.id, "check", result), added.gone);
  await added.told;

  const finish = async (): Promise<void> => {
    try {
      if (serf.state !== "alive") return;
      await services.drainForStop();
      await delay(serf.clock, drainMs);
    } finally {
      await server?.finish(serf.clock, finishMs);
    }
  };
  let stopping: Promise<void> | undefined;
  return () => (stopping ??= closeAfter(serf, finish()));
}

/**
 * Sets the health state of an instance registered with `announceService`, and broadcasts the change
 * immediately. A `critical` instance receives no traffic. A worse result from the instance's
 * `check` takes precedence.
 *
 * @param id - the instance ID, which defaults to the service name.
 * @throws {RangeError} if the member has no such instance.
 *
 * @example
 * database.on("error", () => setServiceState(serf, "web", "critical"));
 */
export function setServiceState(
  member: StartedSerf | HasMember<StartedSerf>,
  id: string,
  state: CheckState,
): void {
  const serf = unwrapMember("setServiceState", member);
  checkArgument("id", id, argumentKinds.text);
  checkArgument("state", state, stateKind);
  ProgramServices.of(serf).report(id, "state", state);
}

function checkOf(
  serf: StartedSerf,
  options: AnnounceServiceOptions,
): FunctionHealthCheck | undefined {
  const {
    check: run,
    checkIntervalMs: intervalMs = DEFAULT_CHECK_INTERVAL_MS,
    checkTimeoutMs: timeoutMs = DEFAULT_CHECK_TIMEOUT_MS,
  } = options;
  const service = options.id ?? options.name;
  return run && new FunctionHealthCheck({ service, run, intervalMs, timeoutMs }, serf.clock);
}

/**
 * Leaves the cluster and closes the member, once `finished` has settled and every other stopping
 * service has finished too. The member must stay open until then, because requests in progress may
 * still use it.
 */
async function closeAfter(serf: StartedSerf, finished: Promise<void>): Promise<void> {
  const shutdown: ShutdownState = shutdownStates.get(serf) ?? { finishing: new Set() };
  shutdownStates.set(serf, shutdown);
  shutdown.finishing.add(finished);
  try {
    await finished;
  } finally {
    // A `Set` iterator also visits entries that are added during the loop, so this waits for
    // services that start stopping in the meantime too.
    for (const other of shutdown.finishing) await Promise.allSettled([other]);
    await (shutdown.closed ??= leaveAndClose(serf));
  }
}

async function leaveAndClose(serf: StartedSerf): Promise<void> {
  try {
    if (serf.state === "alive") await serf.leave();
  } finally {
    await serf.close();
  }
}
