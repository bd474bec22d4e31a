/**
 * Compares the load balancer with random choice without retries, in virtual time. Each instance is
 * a single-server queue that also works on requests whose callers have timed out, so a needless
 * ejection or retry can start an overload that sustains itself (a metastable failure).
 */
import {
  type Attempt,
  type AttemptOutcome,
  LoadBalancer,
  type TaggedMember,
} from "@x/services/internal";
import { SeededRandom, VirtualClock } from "@x/simulator";
import { describe, expect, it } from "vitest";
import { webCatalogue } from "../support/listed-services.ts";

const INSTANCE_COUNT = 4;
const SERVICE_TIME_MS = 25;
const TIMEOUT_MS = 500;
const RUN_MS = 30_000;
const SEED_COUNT = 20;

type Policy = "balancer" | "random";

interface Scenario {
  /** The offered load, as a share of the total capacity. */
  readonly utilisation: (nowMs: number) => number;
  readonly clientCount?: number;
  /** Every so many calls, one ends like this on any instance. Such calls are not counted. */
  readonly poison?: { readonly every: number; readonly outcome: AttemptOutcome };
  /** How every request to the first instance ends. */
  readonly fault?: AttemptOutcome;
}

/** Returns the share of calls that fail. Every other call may be retried. */
function failureRatio(scenario: Scenario, policy: Policy, seed: number): number {
  const { utilisation, clientCount = 1, poison, fault } = scenario;
  const clock = new VirtualClock();
  const arrivals = new SeededRandom(seed).toFunction();
  const random = new SeededRandom(seed + 1_000).toFunction();
  const catalogue = webCatalogue(Array.from({ length: INSTANCE_COUNT }, () => ({})));
  const options = { service: "web", preferTag: undefined, retries: 3, random };
  const balancers = Array.from({ length: clientCount }, () => new LoadBalancer(catalogue, options));
  const idleAtMs = new Map<number, number>();
  const isPoison = (id: number) => poison !== undefined && id % poison.every === 0;
  const unanswered = new Set<number>();

  function send(id: number, port: number, onEnd?: (outcome: AttemptOutcome) => void): void {
    const deadlineMs = clock.nowMs + TIMEOUT_MS;
    const doneMs = Math.max(idleAtMs.get(port) ?? 0, clock.nowMs) + SERVICE_TIME_MS;
    idleAtMs.set(port, doneMs);
    const forced = isPoison(id) ? poison?.outcome : port === 1 ? fault : undefined;
    const outcome = doneMs > deadlineMs ? "timeout" : (forced ?? "success");
    if (outcome === "success") unanswered.delete(id);
    clock.at(outcome === "timeout" ? deadlineMs : doneMs, () => onEnd?.(outcome));
  }

  function call(id: number): void {
    if (policy === "random") return send(id, 1 + Math.floor(random() * INSTANCE_COUNT));
    const balancer = balancers[Math.floor(random() * clientCount)];
    const run = (attempt: Attempt<TaggedMember> | undefined): void => {
      if (attempt === undefined) return;
      send(id, Number(attempt.backend.instance.port), (outcome) => {
        balancer?.finish(attempt, outcome, clock.nowMs);
        if (id % 2 === 0) run(balancer?.retry(attempt, clock.nowMs));
      });
    };
    run(balancer?.start(clock.nowMs));
  }

  for (let id = 0, atMs = 0; atMs < RUN_MS; id += 1) {
    if (!isPoison(id)) unanswered.add(id);
    clock.at(atMs, () => call(id));
    const meanGapMs = SERVICE_TIME_MS / (INSTANCE_COUNT * utilisation(atMs));
    atMs += -Math.log(1 - arrivals()) * meanGapMs;
  }
  const callCount = unanswered.size;
  while (clock.nextMs < Infinity) clock.fireNext();
  return unanswered.size / callCount;
}

/** The time to recover from a spike varies widely between runs, so the guarantee is on the mean. */
function meanFailureRatio(scenario: Scenario, policy: Policy): number {
  let sum = 0;
  for (let seed = 1; seed <= SEED_COUNT; seed += 1) sum += failureRatio(scenario, policy, seed);
  return sum / SEED_COUNT;
}

const spike = (nowMs: number) => (nowMs > 5_000 && nowMs < 7_000 ? 1.7 : 0.7);

describe("the load balancer", () => {
  it.each<[string, Scenario]>([
    [
      "a rare slow request",
      { utilisation: () => 0.7, poison: { every: 1_000, outcome: "timeout" } },
    ],
    [
      "frequent slow requests",
      { utilisation: () => 0.8, poison: { every: 6, outcome: "timeout" } },
    ],
    [
      "requests that always fail",
      { utilisation: () => 0.85, clientCount: 8, poison: { every: 6, outcome: "error" } },
    ],
    ["a traffic spike", { utilisation: spike }],
    ["a traffic spike from many clients", { utilisation: spike, clientCount: 8 }],
  ])("does not turn %s into an outage", (_, scenario) => {
    const baseline = meanFailureRatio(scenario, "random");
    expect(meanFailureRatio(scenario, "balancer")).toBeLessThan(1.25 * baseline + 0.01);
  });

  it.each(["refused", "error", "timeout"] as const)(
    "avoids an instance whose requests all end in '%s'",
    (fault) => {
      const scenario = { utilisation: () => 0.5, fault };
      const baseline = meanFailureRatio(scenario, "random");
      expect(meanFailureRatio(scenario, "balancer")).toBeLessThan(baseline / 10);
    },
  );
});
