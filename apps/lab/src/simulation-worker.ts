/**
 * Runs the simulation in a web worker. If the machine cannot keep up, simulated time slows down and
 * the UI stays responsive.
 */
import { LabCluster, recordOf } from "./lab-cluster.ts";
import { handleCall } from "./call-handler.ts";
import type { Command, WorkerUpdate } from "./worker-messages.ts";

/**
 * How long, in real time, the simulation runs before it yields to handle messages from the page.
 */
const SLICE_MS = 25;
const STEP_MS = 5;
const POST_EVERY_MS = 250;
/**
 * The interval at which the full member list (if it has changed) and all coordinates are sent to
 * the page. Sending them more often would make the page drop frames. Events still report changes
 * immediately.
 */
const LISTS_EVERY_MS = 2_000;
/**
 * The maximum backlog, in real time, that the simulation tries to catch up on after falling behind.
 * Any lag beyond this is discarded.
 */
const MAX_LAG_MS = 500;

interface WorkerScope {
  postMessage(update: WorkerUpdate): void;
  onmessage: ((event: MessageEvent<Command>) => void) | null;
}

const scope = self as unknown as WorkerScope;
const post = (update: WorkerUpdate): void => scope.postMessage(update);

let lab: LabCluster | undefined;
let speed = 1;
let lastMs = performance.now();
let lagMs = 0;
let postedMs = 0;
let postedListsMs = -Infinity;
let postedRevision = -1;

function run(): void {
  const nowMs = performance.now();
  const elapsedMs = nowMs - lastMs;
  lastMs = nowMs;
  if (lab === undefined) return;
  const isStarting = lab.isStarting && speed > 0;
  lagMs = isStarting ? Infinity : Math.min(lagMs, MAX_LAG_MS * speed) + elapsedMs * speed;
  while (lagMs >= STEP_MS && performance.now() < nowMs + SLICE_MS) {
    lab.advance(STEP_MS);
    lagMs -= STEP_MS;
  }
  if (nowMs - postedMs >= POST_EVERY_MS) {
    postedMs = nowMs;
    postState(lab);
  }
  setTimeout(run, lagMs >= STEP_MS ? 0 : 8);
}

function postState(cluster: LabCluster): void {
  const { core, cutOff, isStarting, isWatching, killed, nowMs, paused, watched } = cluster;
  post({
    kind: "state",
    state: { nowMs, speed, isStarting, watched, isWatching, killed, paused, cutOff },
  });
  if (core === undefined || !isWatching) return;
  cluster.checkSuspicions();
  const figures = { agent: { name: core.name }, serf: core.statistics() };
  post({ kind: "figures", figures, atMs: nowMs });
  if (performance.now() - postedListsMs < LISTS_EVERY_MS) return;
  postedListsMs = performance.now();
  if (core.memberRevision !== postedRevision) {
    postedRevision = core.memberRevision;
    const update = { members: core.members().map(recordOf), isComplete: true };
    post({ kind: "happened", happening: { kind: "membership", atMs: nowMs, update } });
  }
  post({ kind: "coordinates", coordinates: cluster.coordinates() });
}

scope.onmessage = ({ data }) => {
  if (data.kind === "start") {
    const isFirst = lab === undefined;
    lab = new LabCluster(data.setup, Date.now(), (happening) =>
      post({ kind: "happened", happening }),
    );
    [lagMs, postedRevision, postedListsMs] = [0, -1, -Infinity];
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
  if (data.kind === "reconnect") lab.reconnect(data.names);
  if (data.kind === "call") handleCall(lab, data.id, data.call, post);
  postedMs = 0;
};
