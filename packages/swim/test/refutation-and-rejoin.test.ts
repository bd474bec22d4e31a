/** Tests refutation of suspicions and the rejoining of restarted members. */
import { describe, expect, it } from "vitest";
import { encodeMessage } from "@x/swim/wire";
import {
  aliveOf,
  endpoint,
  CoreHarness,
  type CoreHarnessSettings,
} from "./harness/core-harness.ts";

/**
 * Creates a core with probing disabled and peers `a` to `d`, in which `b` has accused `a`. The
 * suspicion timeout is between 4 s and 24 s, depending on the number of confirmations.
 */
function suspecting(settings: CoreHarnessSettings = {}): CoreHarness {
  const core = new CoreHarness({ probeIntervalMs: 0, ...settings });
  core.receive([aliveOf("a", 2), aliveOf("b", 3), aliveOf("c", 4), aliveOf("d", 5)]);
  core.receive({ kind: "suspect", incarnation: 1, node: "a", from: "b" });
  return core;
}

/** Advances in 100 ms steps until `a` is no longer suspect, and returns the elapsed time. */
function deadAfterMs(core: CoreHarness): number {
  const startMs = core.nowMs;
  while (core.swim.member("a")?.state === "suspect") core.advance(100);
  return core.nowMs - startMs;
}

describe("a suspicion that was refuted", () => {
  it("does not affect the accuser or timeout of the next suspicion", () => {
    const whole = deadAfterMs(suspecting());
    const core = suspecting();
    core.advance(3_000);
    core.receive(aliveOf("a", 2, { incarnation: 2 }));

    core.receive({ kind: "suspect", incarnation: 2, node: "a", from: "c" });

    expect(core.swim.member("a")?.state).toBe("suspect");
    expect(core.eventNames().slice(-3)).toEqual([
      "member-suspected a",
      "suspicion-refuted a",
      "member-suspected a",
    ]);
    expect(core.events.at(-1)).toMatchObject({ accuser: "c" });
    expect(deadAfterMs(core)).toBe(whole);
  });

  it("does not cause the member to be declared dead later", () => {
    const core = suspecting();
    core.receive(aliveOf("a", 2, { incarnation: 2 }));

    core.advance(600_000);

    expect(core.swim.member("a")?.state).toBe("alive");
    expect(core.reportsOf("suspicion-timed-out")).toEqual([]);
  });

  it("ends when the suspect is declared dead", () => {
    const core = suspecting();
    core.receive({ kind: "dead", incarnation: 1, node: "a", from: "b" });
    core.receive(aliveOf("a", 2, { incarnation: 2 }));

    core.receive({ kind: "suspect", incarnation: 2, node: "a", from: "b" });

    expect(core.swim.member("a")?.state).toBe("suspect");
    expect(core.eventNames().slice(-3)).toEqual([
      "member-left a",
      "member-joined a",
      "member-suspected a",
    ]);
  });
});

describe("a suspicion on a core with probing disabled", () => {
  it("is sent to the suspect once per second before its death, if nobody confirms", () => {
    const core = suspecting();
    const accusedAtMs: number[] = [];
    const startMs = core.nowMs;
    while (core.swim.member("a")?.state === "suspect") {
      core.advance(100);
      for (const { messages, target } of core.takeSent()) {
        const isAccusation = messages[0]?.kind === "suspect" && target.address === "10.0.0.2";
        if (isAccusation) accusedAtMs.push(core.nowMs - startMs);
      }
    }

    expect(accusedAtMs.length).toBeGreaterThan(4);
    const steps = accusedAtMs.slice(1).map((atMs, index) => atMs - (accusedAtMs[index] ?? 0));
    expect(new Set(steps)).toEqual(new Set([1_000]));
    // When the core first notifies the suspect, it also starts a push/pull with it.
    const dialled = core.dialled().filter(({ target }) => target.address === "10.0.0.2");
    expect(dialled.length).toBe(1);
    expect(core.reportsOf("push-pull-started")).toMatchObject([{ name: "a", isJoin: false }]);
  });
});

describe("a newer alive claim", () => {
  it("is reported only as an update if the member was not a suspect", () => {
    const core = new CoreHarness();
    core.receive(aliveOf("a", 2));

    core.receive(aliveOf("a", 2, { incarnation: 2, meta: Uint8Array.of(1) }));
    core.receive(aliveOf("a", 2, { incarnation: 3, meta: Uint8Array.of(1) }));

    expect(core.eventNames().slice(1)).toEqual(["member-joined a", "member-updated a"]);
    expect(core.swim.member("a")?.incarnation).toBe(3);
  });

  it("is reported as a refutation and as an update if it is both", () => {
    const core = suspecting();

    core.receive(aliveOf("a", 2, { incarnation: 2, meta: Uint8Array.of(1) }));

    expect(core.eventNames().slice(-2)).toEqual(["suspicion-refuted a", "member-updated a"]);
  });

  it("is forwarded with the known versions if the claim has none", () => {
    const core = new CoreHarness();
    core.receive(aliveOf("a", 2));
    core.receive(aliveOf("a", 2, { incarnation: 2, versions: new Uint8Array(0) }));
    core.takeSent();

    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });

    expect(core.takeMessages()).toContainEqual(aliveOf("a", 2, { incarnation: 2 }));
  });
});

describe("a restarted member (behaviour specification §19.2)", () => {
  const restarted = aliveOf("a", 2, { incarnation: 1 });

  function notificationFor(from: string): unknown {
    const core = new CoreHarness();
    core.receive(aliveOf("a", 2, { incarnation: 5 }));
    core.receive({ kind: "dead", incarnation: 5, node: "a", from });
    core.takeSent();
    core.receive(restarted);
    return core.takeSent();
  }

  it("that had left is sent its leave message so that it can refute", () => {
    expect(notificationFor("a")).toMatchObject([
      {
        target: endpoint(2),
        messages: [{ kind: "dead", incarnation: 5, node: "a", from: "a" }],
      },
    ]);
  });

  it("that is considered dead is sent a dead claim with the local member as accuser", () => {
    expect(notificationFor("b")).toMatchObject([
      {
        target: endpoint(2),
        messages: [{ kind: "dead", incarnation: 5, node: "a", from: "self" }],
      },
    ]);
  });

  it("that is considered alive is not notified", () => {
    const core = new CoreHarness();
    core.receive(aliveOf("a", 2, { incarnation: 5 }));
    core.takeSent();

    core.receive(restarted);

    expect(core.takeSent()).toEqual([]);
  });
});

describe("a suspect whose suspicion times out", () => {
  function afterDeath(core: CoreHarness): {
    readonly toSuspect: string[];
    readonly gossip: string[];
  } {
    deadAfterMs(core);
    const toSuspect = core.takeMessages().map(({ kind }) => kind);
    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });
    return { toSuspect, gossip: core.takeMessages().map(({ kind }) => kind) };
  }

  it("is the only member notified of its death if the suspicion was unconfirmed", () => {
    const { gossip, toSuspect } = afterDeath(suspecting());

    expect(toSuspect.at(-1)).toBe("dead");
    expect(gossip).not.toContain("dead");
  });

  it("has its death broadcast if another member confirmed the suspicion", () => {
    const core = suspecting();
    core.receive({ kind: "suspect", incarnation: 1, node: "a", from: "c" });

    const { gossip, toSuspect } = afterDeath(core);

    expect(toSuspect).not.toContain("dead");
    expect(gossip).toContain("dead");
  });
});

describe("a stale claim about another member", () => {
  it("is neither passed to vetoAlive nor answered", () => {
    const shown: number[] = [];
    const core = suspecting({
      delegate: { vetoAlive: ({ incarnation }) => void shown.push(incarnation) },
    });
    core.receive(aliveOf("c", 4, { incarnation: 5 }));
    core.takeSent();

    core.receive([aliveOf("a", 2), aliveOf("c", 4), aliveOf("c", 4, { incarnation: 5 })]);
    core.receive({ kind: "suspect", incarnation: 4, node: "c", from: "b" });

    expect(shown).toEqual([1, 1, 1, 1, 5]);
    expect(core.takeSent()).toEqual([]);
  });
});

describe("a queued broadcast", () => {
  it("does not alias the buffer of the received packet", () => {
    const core = new CoreHarness();
    const bytes = encodeMessage(aliveOf("a", 2));

    core.call(() => core.swim.handleDatagram({ bytes, source: endpoint(2) }, core.nowMs));
    core.advance(0);
    bytes.fill(0);
    core.receive({ kind: "ping", sequenceNumber: 1, node: "self" });

    expect(core.takeMessages()).toContainEqual(aliveOf("a", 2));
  });
});
