/** Tests that each checker detects a violation of its invariant. */
import { Outage, VirtualClock, type Checker, type Step } from "@x/simulator";
import { resolveSwimOptions, type Member, type Swim } from "@x/swim";
import { describe, expect, it } from "vitest";
import { GroundTruth } from "../../harness/ground-truth.ts";
import { detectionCompleteness } from "./detection-completeness.ts";
import { monotonicIncarnations } from "./monotonic-incarnations.ts";
import { limitsHold } from "./limits-hold.ts";
import { noResurrection } from "./no-resurrection.ts";
import { incarnationOwnership } from "./incarnation-ownership.ts";
import { detectionAccuracy } from "./detection-accuracy.ts";
import { noLostTimers } from "./no-lost-timers.ts";

const endpoint = { address: "10.0.0.1", port: 7_946 };
const OPTIONS = resolveSwimOptions({ profile: "local", name: "any", advertiseEndpoint: endpoint });
const HOUR_MS = 3_600_000;

/** A fake core whose state the test sets directly. */
class FakeCore {
  isLeaving = false;
  broadcastQueueDepth = 0;
  healthScore = 0;
  deadlineMs = 0;
  readonly view = new Map<string, Member>();

  setMember(name: string, incarnation: number, state: Member["state"] = "alive"): this {
    this.view.set(name, { name, incarnation, state, endpoint } as Member);
    return this;
  }

  get localMember(): Member | undefined {
    return this.view.get("a");
  }
  get estimatedSize(): number {
    return this.view.size;
  }
  get memberCount(): number {
    return this.view.size;
  }
  allMembers(): readonly Member[] {
    return [...this.view.values()];
  }
  member(name: string): Member | undefined {
    return this.view.get(name);
  }
  nextDeadlineMs(): number {
    return this.deadlineMs;
  }
}

function runChecker(
  checker: Checker<Swim>,
  core: FakeCore,
  nowMs = 0,
  name = "a",
): string | undefined {
  const step = { name, core: core as unknown as Swim, cause: "timeout", nowMs };
  return checker.observe(step as Step<Swim>);
}

/**
 * Returns a `GroundTruth` (the actual state of the cluster) in which `a` and `b` have been running
 * since time 0.
 */
function pair(): GroundTruth {
  const truth = new GroundTruth();
  truth.started("a", 0);
  truth.started("b", 0);
  return truth;
}

describe("checkers", () => {
  it("find a decreasing incarnation", () => {
    const checker = monotonicIncarnations();
    const core = new FakeCore().setMember("b", 5);
    expect(runChecker(checker, core)).toBeUndefined();

    expect(runChecker(checker, core.setMember("b", 4))).toMatch("holds b at 4, after 5");
  });

  it("find an incarnation that the member has not announced", () => {
    const checker = incarnationOwnership();
    runChecker(checker, new FakeCore().setMember("a", 2), 0, "a");
    const core = new FakeCore().setMember("a", 3);

    expect(runChecker(checker, core, 0, "b")).toMatch("holds a at 3: it announced 2");
  });

  it.each(["dead", "left", "suspect"] as const)(
    "find a %s member that comes back without a greater incarnation",
    (state) => {
      const checker = noResurrection();
      const core = new FakeCore().setMember("b", 5, state);
      runChecker(checker, core);

      expect(runChecker(checker, core.setMember("b", 5))).toMatch(`b went from ${state} to alive`);
    },
  );

  it("let a member come back with a greater incarnation", () => {
    const checker = noResurrection();
    const core = new FakeCore().setMember("b", 5, "dead");
    runChecker(checker, core);

    expect(runChecker(checker, core.setMember("b", 6))).toBeUndefined();
  });

  it("find a member that considers itself dead", () => {
    const core = new FakeCore().setMember("a", 1, "dead");

    expect(runChecker(detectionAccuracy(pair(), OPTIONS), core)).toMatch("believes itself dead");
  });

  it.each(["dead", "unknown"] as const)(
    "find a running member that is considered %s for too long",
    (state) => {
      const core = new FakeCore().setMember("a", 1);
      if (state === "dead") core.setMember("b", 1, state);
      const checker = detectionAccuracy(pair(), OPTIONS);

      expect(runChecker(checker, core, 10_000)).toBeUndefined();
      expect(runChecker(checker, core, HOUR_MS)).toMatch(`holds b ${state}`);
    },
  );

  it("tolerate false positives during an outage", () => {
    const truth = pair();
    const core = new FakeCore().setMember("a", 1).setMember("b", 1, "dead");
    const checker = detectionAccuracy(truth, OPTIONS);
    const outage = truth.suffers(new Outage(new VirtualClock(), () => undefined), 0);

    expect(runChecker(checker, core, HOUR_MS)).toBeUndefined();
    outage.heal();
    expect(runChecker(checker, core, HOUR_MS + 1)).toBeUndefined();
    expect(runChecker(checker, core, 4 * HOUR_MS)).toMatch("holds b dead");
  });

  it.each(["alive", "suspect"] as const)(
    "find a crashed member that is considered %s for too long",
    (state) => {
      const truth = pair();
      truth.stopped("b", 1_000);
      const core = new FakeCore().setMember("a", 1).setMember("b", 1, state);
      const checker = detectionCompleteness(truth, OPTIONS);

      expect(runChecker(checker, core, 10_000)).toBeUndefined();
      expect(runChecker(checker, core, HOUR_MS)).toMatch(`holds b ${state}, gone since 1000 ms`);
    },
  );

  it("find a core that sets no timer", () => {
    const core = new FakeCore().setMember("a", 1);
    core.deadlineMs = Infinity;

    expect(
      runChecker(
        noLostTimers(pair(), OPTIONS, () => 1),
        core,
      ),
    ).toMatch("wants to be woken");
  });

  it("find a core that has stopped sending", () => {
    const core = new FakeCore().setMember("a", 1).setMember("b", 1);
    const checker = noLostTimers(pair(), OPTIONS, () => 7);
    const violations = Array.from({ length: 20 }, (_, index) =>
      runChecker(checker, core, index * 2_000),
    );

    expect(violations.slice(0, 6)).toEqual(Array.from({ length: 6 }));
    expect(violations.at(-1)).toMatch("has sent nothing since");
  });

  it("find a queue depth, a health score and a datagram size above their limits", () => {
    const deep = new FakeCore();
    deep.broadcastQueueDepth = 1_000_000;
    const unwell = new FakeCore();
    unwell.healthScore = 8;
    const oversizeChecker = limitsHold(OPTIONS, () => 3);
    const violations = Array.from({ length: 64 }, () =>
      runChecker(oversizeChecker, new FakeCore()),
    );

    expect(
      runChecker(
        limitsHold(OPTIONS, () => 0),
        deep,
      ),
    ).toMatch("holds 1000000 rumours");
    expect(
      runChecker(
        limitsHold(OPTIONS, () => 0),
        unwell,
      ),
    ).toMatch("health score of 8");
    expect(violations.at(-1)).toMatch("sent 3 datagrams above the limit");
  });
});
