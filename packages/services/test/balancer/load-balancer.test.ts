import { type AttemptOutcome, LoadBalancer } from "../../src/balancer/load-balancer.ts";
import { SeededRandom } from "@x/simulator";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Listed, webCatalogue } from "../support/listed-services.ts";

const LATER_MS = 60_000;
const alike = (length: number): Listed[] => Array.from({ length }, () => ({}));

function setUp(instances: Listed[], { seed = 1, retries = 3, localTags = {} } = {}) {
  const catalogue = webCatalogue(instances, localTags);
  const options = {
    service: "web",
    preferTag: "zone",
    retries,
    random: new SeededRandom(seed).toFunction(),
  };
  const balancer = new LoadBalancer(catalogue, options);
  /**
   * Starts `count` calls at once, and advances them in turn by one attempt each until all have
   * finished. A timeout takes a millisecond, and other outcomes take no time. Returns the ports
   * that each call tried.
   */
  const burst = (count: number, outcomes: Record<number, AttemptOutcome> = {}, nowMs = 0) => {
    const calls = Array.from({ length: count }, () => ({
      attempt: balancer.start(nowMs),
      ports: [] as number[],
    }));
    while (calls.some(({ attempt }) => attempt)) {
      for (const call of calls) {
        if (call.attempt === undefined) continue;
        const port = Number(call.attempt.backend.instance.port);
        const outcome = outcomes[port] ?? "success";
        call.ports.push(port);
        const endMs = call.attempt.startMs + (outcome === "timeout" ? 1 : 0);
        balancer.finish(call.attempt, outcome, endMs);
        call.attempt = balancer.retry(call.attempt, endMs);
      }
    }
    return calls.map(({ ports }) => ports);
  };
  /** Runs calls one after another, and returns the port of every attempt in a flat array. */
  const series = (...[length, ...rest]: Parameters<typeof burst>) =>
    Array.from({ length }, () => burst(1, ...rest)).flat(2);
  return { catalogue, balancer, burst, series };
}

const countOf = (port: number, ports: number[]) => ports.filter((each) => each === port).length;

describe("power of two choices", () => {
  it.each(["series", "burst"] as const)(
    "gives a canary with 5 percent of the weight its share of a %s of calls",
    (mode) => {
      const ports = setUp([{ weight: 95 }, { weight: 5 }])
        [mode](10_000)
        .flat();
      expect(countOf(2, ports) / 100).toBeCloseTo(5, 0);
    },
  );

  it("sends fewer requests to an instance with requests in flight", () => {
    const { balancer, series } = setUp(alike(3));
    const busy = Number(balancer.start(0)?.backend.instance.port);
    expect(countOf(busy, series(3_000))).toBeLessThan(500);
  });

  it("adds the weights of instances that share an address", () => {
    const ports = setUp([{ port: 1 }, { port: 1 }, { port: 3 }]).series(3_000);
    expect(countOf(1, ports) / 3_000).toBeCloseTo(2 / 3, 1);
  });

  it("follows the catalogue without forgetting ejections", () => {
    const { catalogue, series } = setUp(alike(3));
    series(50, { 1: "refused" });
    catalogue.update({ removed: ["web-2"] }, 0);
    expect(new Set(series(50))).toEqual(new Set([3]));
  });
});

describe("preferTag", () => {
  const zones = [{ tags: { zone: "a" } }, { tags: { zone: "b" } }, {}];

  it("leaves the local zone while its instances are ejected, and returns after a probation", () => {
    const { series } = setUp(zones, { localTags: { zone: "a" } });
    expect(new Set(series(50))).toEqual(new Set([1]));
    series(1, { 1: "refused" });
    expect(new Set(series(50))).toEqual(new Set([2, 3]));
    expect(new Set(series(50, {}, 200))).toEqual(new Set([1, 2, 3]));
    expect(new Set(series(50, {}, LATER_MS))).toEqual(new Set([1]));
  });

  it("stays in the local zone while one of its instances has not been ejected", () => {
    const { series } = setUp([...zones, { tags: { zone: "a" } }], { localTags: { zone: "a" } });
    series(20, { 1: "refused" });
    expect(new Set(series(50, {}, 200))).toEqual(new Set([1, 4]));
  });

  it.each(["error", "refused", "reset", "timeout"] as const)(
    "fails over from a timeout to instances whose last attempt, long ago, ended in '%s'",
    (outcome) => {
      const { burst, series } = setUp(zones, { localTags: { zone: "a" } });
      series(10, { 1: outcome, 2: outcome, 3: outcome });
      const attempts = burst(100, { 1: "timeout" }, 2 * LATER_MS);
      expect(attempts.map((ports) => ports.length)).toEqual(alike(100).map(() => 2));
    },
  );

  it("retries a timeout where another request timed out only once the service has answered", () => {
    const { series } = setUp(zones, { localTags: { zone: "a" } });
    expect(series(1, { 1: "timeout", 2: "timeout", 3: "timeout" })).toHaveLength(3);
    expect(series(1, { 1: "timeout" }, 1_000)).toEqual([1]);
    series(1, {}, 2_000);
    expect(series(1, { 1: "timeout" }, 3_000)).toHaveLength(2);
  });

  it("has no effect until the local member gets the tag", () => {
    const { catalogue, series } = setUp(zones);
    expect(new Set(series(50)).size).toBe(3);
    catalogue.update({ members: [{ name: "local", status: "alive", tags: { zone: "b" } }] }, 0);
    expect(new Set(series(50))).toEqual(new Set([2]));
  });
});

describe("outlier ejection", () => {
  it.each([
    ["refused", 1],
    ["reset", 3],
    ["timeout", 3],
    ["error", 3],
  ] as const)("ejects after '%s' %i time(s), and readmits later", (outcome, count) => {
    const { series } = setUp(alike(2));
    expect(countOf(1, series(100, { 1: outcome }))).toBe(count);
    expect(countOf(1, series(100, { 1: outcome }, LATER_MS))).toBe(1);
    expect(countOf(1, series(100, {}, 2 * LATER_MS))).toBeGreaterThan(30);
  });

  it("backs off while an instance keeps failing, but readmits it within five seconds", () => {
    const { series } = setUp(alike(2));
    const failures = (fromMs: number, toMs: number) => {
      let count = 0;
      for (let nowMs = fromMs; nowMs < toMs; nowMs += 100)
        count += countOf(1, series(10, { 1: "refused" }, nowMs));
      return count;
    };
    expect(failures(0, 1_000)).toBeGreaterThan(3);
    failures(1_000, 50_000);
    expect(failures(50_000, 60_000)).toBeLessThanOrEqual(2);
    expect(series(50, {}, 65_000)).toContain(1);
  });

  it("uses all instances if all are ejected", () => {
    const { series } = setUp(alike(2));
    series(1, { 1: "refused", 2: "refused" });
    expect(new Set(series(50)).size).toBe(2);
  });

  it("neither ejects nor retries after a cancellation", () => {
    const ports = setUp(alike(2)).series(100, { 1: "cancelled" });
    expect(ports).toHaveLength(100);
    expect(countOf(1, ports)).toBeGreaterThan(30);
  });
});

describe("retries", () => {
  it.each(["error", "refused", "reset", "timeout", "failed-elsewhere"] as const)(
    "do not multiply the load when every attempt ends in '%s'",
    (outcome) => {
      const { burst, series } = setUp(alike(3));
      series(10_000);
      let attempts = 0;
      for (let second = 0; second < 30; second += 1) {
        const nowMs = LATER_MS + 1_000 * second;
        attempts += burst(100, { 1: outcome, 2: outcome, 3: outcome }, nowMs).flat().length;
      }
      expect(attempts).toBeLessThan(1.25 * 3_000);
    },
  );

  it.each([0, 3])("stop at a limit of %i", (retries) => {
    const outcomes = Array.from({ length: 11 }, () => "reset" as const);
    expect(setUp(alike(10), { retries }).series(1, outcomes)).toHaveLength(retries + 1);
  });

  it("reach a healthy instance in random histories, and try no instance twice", async () => {
    const history = fc.record({
      seed: fc.nat(),
      healthy: fc.integer({ min: 1, max: 3 }),
      dead: fc.nat(12),
      broken: fc.array(fc.constantFrom<AttemptOutcome>("error", "reset"), { maxLength: 2 }),
      bursts: fc.array(fc.record({ count: fc.nat(200), afterMs: fc.nat(8_000) })),
    });
    const property = fc.property(history, ({ seed, healthy, dead, broken, bursts }) => {
      const faults = [...broken, ...alike(dead).map(() => "refused" as const)];
      const { burst } = setUp(alike(faults.length + healthy), { seed });
      let nowMs = 0;
      return bursts
        .flatMap(({ count, afterMs }) => burst(count, ["success", ...faults], (nowMs += afterMs)))
        .every(
          (ports) => Number(ports.at(-1)) > faults.length && new Set(ports).size === ports.length,
        );
    });
    await expect(fc.assert(property, { seed: 1, numRuns: 50 })).resolves.toBeUndefined();
  });
});
