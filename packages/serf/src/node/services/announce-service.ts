/**
 * Announces the services of a program, and stops them without losing a request.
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

/** The stops of one member's services. */
interface ShutdownState {
  /** Those that still drain, or finish their requests. */
  readonly finishing: Set<Promise<void>>;
  closed?: Promise<void>;
}

const shutdownStates = new WeakMap<StartedSerf, ShutdownState>();

/**
 * Announces an instance of a service, after the first run of its `check`. A member may have several.
 *
 * @param member - a member, or a node or agent. The instance then joins the agent's list.
 * @returns what stops the program's member: it drains, waits for `drainMs`, lets `server` finish its
 *   requests, leaves and closes. It may be called several times. If the stops of several instances run
 *   together, the member leaves when all their servers have finished.
 * @throws {TypeError | RangeError} naming an option; or the error of a `server` that cannot listen.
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
  // The core takes `undefined` for a key that is left out.
  const entry = { name, id, address, port, tags, meta, weight } as InstanceEntry;
  const added = services.add(entry, first);
  server?.warnIfUnreachable({ host: address ?? serf.localMember.endpoint.address, port });
  check?.repeat((said) => services.report(added.id, "check", said), added.gone);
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
 * Sets the state of an instance that `announceService` has announced. A `critical` one gets no traffic.
 * The others hear of it at once. If the instance has a `check` that finds a worse state, that counts.
 *
 * @param id - by default the name of its service.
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

/** The requests of every server may still need the member. */
async function closeAfter(serf: StartedSerf, finished: Promise<void>): Promise<void> {
  const ending: ShutdownState = shutdownStates.get(serf) ?? { finishing: new Set() };
  shutdownStates.set(serf, ending);
  ending.finishing.add(finished);
  try {
    await finished;
  } finally {
    // This also reaches those that are added meanwhile.
    for (const other of ending.finishing) await Promise.allSettled([other]);
    await (ending.closed ??= leaveAndClose(serf));
  }
}

async function leaveAndClose(serf: StartedSerf): Promise<void> {
  try {
    if (serf.state === "alive") await serf.leave();
  } finally {
    await serf.close();
  }
}
