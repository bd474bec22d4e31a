/** Draws a random history of what operators and the network do to a quiet, long-lived cluster. */
import { SeededRandom } from "@x/simulator";
import type { StartFlags } from "../../support/quiet-cluster.ts";

export type Step =
  | { readonly kind: "form"; readonly names: readonly string[] }
  | { readonly kind: "add" | "restart"; readonly name: string; readonly flags: StartFlags }
  | { readonly kind: "stop" | "leave" | "isolate"; readonly name: string }
  | { readonly kind: "heal" }
  | { readonly kind: "merge" | "rejoin"; readonly name: string; readonly seed: string }
  | { readonly kind: "idle"; readonly minutes: number }
  | {
      readonly kind: "deploy";
      readonly name: string;
      readonly coalesce: boolean;
      readonly isLarge: boolean;
    };

export interface History {
  readonly datagramLossRatio: number;
  /** A small buffer stands for an absence in which the cluster sends more than 512 events. */
  readonly eventBufferSlots: number;
  readonly steps: readonly Step[];
}

const EPISODE_COUNT = 5;
/** These durations lie on both sides of the times at which a sender session ends and retires. */
const IDLE_MINUTES = [3, 25, 53, 58, 70, 240];

export function drawHistory(seed: number): History {
  const random = new SeededRandom(seed);
  /** The running members that can reach each other. */
  const connected = new Set(["m0", "m1", "m2"]);
  const steps: Step[] = [{ kind: "form", names: [...connected] }];
  const coalescedShare = random.pick([0, 0, 0.5]);
  let memberCount = connected.size;
  const anyone = (): string => random.pick([...connected]);
  const flags = (): StartFlags => ({
    seeds: random.chance(0.5) ? [...connected] : [anyone()],
    replay: random.chance(0.4),
    rejoinAfterLeave: random.chance(0.5),
    coalesces: random.chance(0.5),
  });

  function deploy(senders = [...connected]): void {
    for (let left = random.pick([1, 2, 4]); left > 0; left -= 1) {
      const coalesce = random.chance(coalescedShare);
      steps.push({
        kind: "deploy",
        name: random.pick(senders),
        coalesce,
        isLarge: random.chance(0.1),
      });
    }
  }
  function idle(): void {
    steps.push({ kind: "idle", minutes: random.pick(IDLE_MINUTES) });
  }
  function add(): void {
    const name = `m${memberCount++}`;
    steps.push({ kind: "add", name, flags: flags() });
    connected.add(name);
  }
  function merge(): void {
    const names = [`m${memberCount++}`, `m${memberCount++}`];
    steps.push({ kind: "form", names });
    deploy(names);
    if (random.chance(0.5)) idle();
    steps.push({ kind: "merge", name: anyone(), seed: random.pick(names) });
    for (const name of names) connected.add(name);
  }
  function restart(meanwhile?: () => void): void {
    const name = anyone();
    const kind = random.pick(["stop", "leave"] as const);
    connected.delete(name);
    steps.push({ kind, name });
    meanwhile?.();
    // After a leave, a member that starts without `rejoinAfterLeave` would be a new member.
    const rejoin = kind === "leave" && { rejoinAfterLeave: true };
    steps.push({ kind: "restart", name, flags: { ...flags(), ...rejoin } });
    connected.add(name);
  }
  function partition(): void {
    const name = anyone();
    connected.delete(name);
    steps.push({ kind: "isolate", name });
    routine();
    if (random.chance(0.3)) deploy([name]);
    steps.push({ kind: "heal" });
    connected.add(name);
  }
  function routine(): void {
    deploy();
    for (let left = random.below(4); left > 0; left -= 1)
      random.pick([deploy, deploy, idle, idle, idle, idle, restart, restart, add, merge])();
  }
  /** Produces more retired sender sessions than a push/pull reports on. */
  function weekend(): void {
    for (let hour = 0; hour < 19; hour += 1) {
      deploy();
      if (hour === 0 && random.chance(0.5)) merge();
      steps.push({ kind: "idle", minutes: 62 });
    }
  }
  const downtime = (): void => restart(routine);

  for (let episode = 0; episode < EPISODE_COUNT; episode += 1)
    random.pick([downtime, downtime, partition, routine, restart, add])();
  const datagramLossRatio = random.pick([0, 0, 0.05, 0.15]);
  if (random.chance(0.3)) restart(weekend);
  if (random.chance(0.5)) steps.push({ kind: "rejoin", name: anyone(), seed: anyone() });
  return { datagramLossRatio, eventBufferSlots: random.pick([512, 512, 512, 18, 4]), steps };
}
