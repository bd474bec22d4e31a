/**
 * Runs the simulation in a worker, so that a busy cluster does not block the page.
 *
 * On a slow machine the simulation becomes slower, but the page still reacts.
 */
import { LabCluster, recordOf } from "./lab-cluster.ts";
import { handleCall } from "./call-handler.ts";
import type { Command, WorkerUpdate } from "./worker-messages.ts";

/** How long the simulation runs before messages are handled. */
const SLICE_MS = 25;
const STEP_MS = 5;
const TELL_EVERY_MS = 250;
/** Events tell each change at once. Whole lists of thousands would cost the page frames. */
const LISTS_EVERY_MS = 2_000;
/** After a delay, at most this much virtual time is caught up. */
const DEBT_LIMIT_MS = 500;

interface WorkerScope {
  postMessage(news: WorkerUpdate): void;
  onmessage: ((event: MessageEvent<Command>) => void) | null;
}

const scope = self as unknown as WorkerScope;
const tell = (news: WorkerUpdate): void => scope.postMessage(news);

let lab: LabCluster | undefined;
let speed = 1;
let lastMs = performance.now();
let owedMs = 0;
let toldMs = 0;
let toldListsMs = -Infinity;
let toldRevision = -1;

function run(): void {
  const nowMs = performance.now();
  const passedMs = nowMs - lastMs;
  lastMs = nowMs;
  if (lab === undefined) return;
  const isStarting = lab.isStarting && speed > 0;
  owedMs = isStarting ? Infinity : Math.min(owedMs, DEBT_LIMIT_MS * speed) + passedMs * speed;
  while (owedMs >= STEP_MS && performance.now() < nowMs + SLICE_MS) {
    lab.advance(STEP_MS);
    owedMs -= STEP_MS;
  }
  if (nowMs - toldMs >= TELL_EVERY_MS) {
    toldMs = nowMs;
    tellAll(lab);
  }
  setTimeout(run, owedMs >= STEP_MS ? 0 : 8);
}

function tellAll(cluster: LabCluster): void {
  const { core, cutOff, isStarting, isWatching, killed, nowMs, paused } = cluster;
  tell({
    kind: "state",
    state: { nowMs, speed, isStarting, isWatching, killed, paused, cutOff },
  });
  if (core === undefined || !isWatching) return;
  cluster.checkSuspicions();
  const figures = { agent: { name: core.name }, serf: core.statistics() };
  tell({ kind: "figures", figures, atMs: nowMs });
  if (performance.now() - toldListsMs < LISTS_EVERY_MS) return;
  toldListsMs = performance.now();
  if (core.memberRevision !== toldRevision) {
    toldRevision = core.memberRevision;
    tell({ kind: "members", members: core.members().map(recordOf), atMs: nowMs });
  }
  tell({ kind: "coordinates", coordinates: cluster.coordinates() });
}

scope.onmessage = ({ data }) => {
  if (data.kind === "start") {
    const isFirst = lab === undefined;
    lab = new LabCluster(data.setup, Date.now(), (happening) =>
      tell({ kind: "happened", happening }),
    );
    [owedMs, toldRevision, toldListsMs] = [0, -1, -Infinity];
    if (isFirst) run();
    return;
  }
  if (data.kind === "speed") speed = data.factor;
  if (lab === undefined) return;
  if (data.kind === "kill") lab.kill(data.names);
  if (data.kind === "revive") lab.revive(data.names);
  if (data.kind === "pause") lab.pause(data.names);
  if (data.kind === "resume") lab.resume(data.names);
  if (data.kind === "cut-off") lab.cut(data.names);
  if (data.kind === "call") handleCall(lab, data.id, data.call, tell);
  toldMs = 0;
};
