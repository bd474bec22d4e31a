/**
 * Compares the load balancer with random choice without retries, in virtual time. Each instance is
 * a single-server queue that also works on requests whose callers have timed out, so a needless
 * ejection or retry can start an overload that sustains itself (a metastable failure).
 */
import {
  type Attempt,
  type AttemptOutcome,
  LoadBalancer,
} from "../../src/balancer/load-balancer.ts";
import type { TaggedMember } from "../../src/instance/instance.ts";
import { SeededRandom, VirtualClock } from "@x/simulator";
import { runCount } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { webCatalogue } from "../support/listed-services.ts";

const INSTANCE_COUNT = 4;
const SERVICE_TIME_MS = 25;
const TIMEOUT_MS = 500;
const SEED_COUNT = runCount(20);

const ZONES = Array.from({ length: INSTANCE_COUNT }, (_, index) => ({
  tags: { zone: `${index}` },
}));
/** The catalogue of a client in each zone. */
const CATALOGUES = ZONES.map(({ tags }) => webCatalogue(ZONES, tags));

type Policy = "balancer" | "random";

interface Scenario {
  /** The offered load, as a share of the total capacity. */
  readonly utilisation: (nowMs: number) => number;
  readonly runMs?: number;
  readonly clientCount?: number;
  /** Each instance is a zone. The clients fill the zones in turn, and each prefers its own. */
  readonly prefersZone?: boolean;
  /** Calls arrive in batches of this size, at regular intervals, instead of one by one at random. */
  readonly batchSize?: number;
  /** Every so many calls, one ends like this on any instance. Such calls are not counted. */
  readonly poison?: { readonly every: number; readonly outcome: AttemptOutcome };
  /** How every request to the first instance ends. */
  readonly fault?: AttemptOutcome;
}

/** The shares of all calls that fail: in total, and although they may be retried. */
interface FailureRatios {
  readonly all: number;
  readonly idempotent: number;
}

const isIdempotent = (id: number) => id % 2 === 0;

function failureRatios(scenario: Scenario, policy: Policy, seed: number): FailureRatios {
  const { utilisation, clientCount = 1, prefersZone, batchSize, poison, fault } = scenario;
  const { runMs = 30_000 } = scenario;
  const clock = new VirtualClock();
  const arrivals = new SeededRandom(seed).toFunction();
  const random = new SeededRandom(seed + 1_000).toFunction();
  const options = {
    service: "web",
    preferTag: prefersZone ? "zone" : undefined,
    retries: 3,
    random,
  };
  const balancers = CATALOGUES.slice(0, clientCount).flatMap((catalogue) =>
    Array.from(
      { length: Math.ceil(clientCount / INSTANCE_COUNT) },
      () => new LoadBalancer(catalogue, options),
    ),
  );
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
    const balancer = balancers[Math.floor(random() * balancers.length)];
    const run = (attempt: Attempt<TaggedMember> | undefined): void => {
      if (attempt === undefined) return;
      send(id, Number(attempt.backend.instance.port), (outcome) => {
        balancer?.finish(attempt, outcome, clock.nowMs);
        if (isIdempotent(id)) run(balancer?.retry(attempt, clock.nowMs));
      });
    };
    run(balancer?.start(clock.nowMs));
  }

  for (let id = 0, atMs = 0; atMs < runMs; id += 1) {
    if (!isPoison(id)) unanswered.add(id);
    clock.at(atMs, () => call(id));
    const meanGapMs = SERVICE_TIME_MS / (INSTANCE_COUNT * utilisation(atMs));
    if (batchSize === undefined) atMs += -Math.log(1 - arrivals()) * meanGapMs;
    else if ((id + 1) % batchSize === 0) atMs += batchSize * meanGapMs;
  }
  const callCount = unanswered.size;
  while (clock.nextMs < Infinity) clock.fireNext();
  const idempotent = [...unanswered].filter(isIdempotent).length / callCount;
  return { all: unanswered.size / callCount, idempotent };
}

/** The time to recover from a spike varies widely between runs, so the guarantee is on the mean. */
function meanFailureRatio(
  scenario: Scenario,
  policy: Policy,
  of: keyof FailureRatios = "all",
): number {
  let sum = 0;
  for (let seed = 1; seed <= SEED_COUNT; seed += 1)
    sum += failureRatios(scenario, policy, seed)[of];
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
    ["a traffic spike in every zone", { utilisation: spike, clientCount: 8, prefersZone: true }],
    [
      "requests that always fail in every zone",
      {
        utilisation: () => 0.8,
        clientCount: 8,
        prefersZone: true,
        poison: { every: 6, outcome: "error" },
      },
    ],
    ["batches that exceed the capacity", { utilisation: () => 0.6, batchSize: 100 }],
    [
      "such batches in every zone",
      { utilisation: () => 0.6, batchSize: 100, clientCount: 4, prefersZone: true },
    ],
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

  it("recovers from a traffic spike although each client is too quiet to exhaust its budget", () => {
    const scenario = { utilisation: spike, clientCount: 300, runMs: 90_000 };
    expect(meanFailureRatio(scenario, "balancer")).toBeLessThan(0.5);
  });

  describe.each(["error", "timeout"] as const)(
    "if every preferred request ends in '%s'",
    (fault) => {
      const busy: Scenario = { utilisation: () => 0.3, prefersZone: true, fault };

      it("fails fewer calls than random choice", () => {
        expect(meanFailureRatio(busy, "balancer")).toBeLessThan(
          meanFailureRatio(busy, "random") / 5,
        );
      });

      it.each<[string, Scenario]>([
        ["a busy client", busy],
        ["batches", { ...busy, utilisation: () => 0.02, batchSize: 30 }],
        ["a quiet client", { ...busy, utilisation: () => 0.001, runMs: 600_000 }],
      ])("fails no idempotent call of %s", (_, scenario) => {
        expect(meanFailureRatio(scenario, "balancer", "idempotent")).toBe(0);
      });
    },
  );
});
