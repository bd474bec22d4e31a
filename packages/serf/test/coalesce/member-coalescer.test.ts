import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MemberCoalescer } from "../../src/coalesce/member-coalescer.ts";
import type { MemberEvent, MemberEventKind, QueryEvent } from "../../src/serf-event.ts";
import { member, memberEvent, userEvent } from "../support/members.ts";

function coalesce(coalescer: MemberCoalescer, ...events: readonly MemberEvent[]): string[] {
  for (const event of events) coalescer.add(event);
  return coalescer
    .take()
    .map(({ kind, members }) => `${kind} ${members.map(({ name }) => name).join(" ")}`);
}

const a = member("a");
const b = member("b");
const newA = member("a", { tags: { role: "web" } });

describe("MemberCoalescer", () => {
  it("delivers the last event of each member, grouped by kind (§13)", () => {
    const coalescer = new MemberCoalescer();

    expect(
      coalesce(
        coalescer,
        memberEvent("member-join", a),
        memberEvent("member-join", b),
        memberEvent("member-leave", a),
        memberEvent("member-join", member("c")),
      ),
    ).toEqual(["member-leave a", "member-join b c"]);
  });

  it("does not deliver the same event twice in a row", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));

    expect(
      coalesce(coalescer, memberEvent("member-failed", a), memberEvent("member-join", a)),
    ).toEqual([]);
    expect(coalesce(coalescer, memberEvent("member-failed", a))).toEqual(["member-failed a"]);
  });

  it("does not let an update hide a join or a failure (§20 item 13)", () => {
    const coalescer = new MemberCoalescer();
    coalescer.add(memberEvent("member-join", a));
    coalescer.add(memberEvent("member-update", newA));

    expect(coalescer.take()).toEqual([
      memberEvent("member-join", newA),
      memberEvent("member-update", newA),
    ]);
    expect(
      coalesce(coalescer, memberEvent("member-failed", newA), memberEvent("member-update", newA)),
    ).toEqual(["member-failed a"]);
  });

  it.each(["member-leave", "member-failed", "member-reap"] as const)(
    "delivers a %s before the join of a member that takes over the address",
    (kind) => {
      const unrelated = member("c", { address: "10.0.0.3" });
      const events = [
        memberEvent("member-join", unrelated),
        memberEvent(kind, a),
        memberEvent("member-join", b),
      ];

      expect(coalesce(new MemberCoalescer(), ...events)).toEqual([`${kind} a`, "member-join c b"]);
    },
  );

  it("delivers a successor's join before a later leave, even if the leaver has just flapped", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));

    expect(
      coalesce(
        coalescer,
        memberEvent("member-failed", a),
        memberEvent("member-join", a),
        memberEvent("member-join", member("c", { address: "10.0.0.3" })),
        memberEvent("member-leave", a),
      ),
    ).toEqual(["member-join c", "member-leave a"]);
  });

  it("delivers joins before updates", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", b));

    expect(
      coalesce(
        coalescer,
        memberEvent("member-update", b),
        memberEvent("member-join", a),
        memberEvent("member-update", newA),
        memberEvent("member-join", member("c")),
      ),
    ).toEqual(["member-join a c", "member-update b a"]);
  });

  it("drops an update from before a join", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-failed", a));

    expect(
      coalesce(
        coalescer,
        memberEvent("member-join", a),
        memberEvent("member-update", newA),
        memberEvent("member-failed", newA),
        memberEvent("member-join", newA),
      ),
    ).toEqual(["member-join a"]);
  });

  it("delivers each update once (§20 item 13)", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));

    expect(coalesce(coalescer, memberEvent("member-update", newA))).toEqual(["member-update a"]);
    expect(coalesce(coalescer, memberEvent("member-join", b))).toEqual(["member-join b"]);
    expect(coalesce(coalescer, memberEvent("member-update", newA))).toEqual(["member-update a"]);
    expect(coalesce(coalescer)).toEqual([]);
  });

  it("delivers the update of an unknown member", () => {
    const coalescer = new MemberCoalescer();

    expect(coalesce(coalescer, memberEvent("member-update", a))).toEqual(["member-update a"]);
    expect(coalescer.rememberedCount).toBe(0);
  });

  it("delivers an update if a member came back changed within a window", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));
    coalescer.add(memberEvent("member-failed", a));
    coalescer.add(memberEvent("member-join", newA));

    expect(coalescer.take()).toEqual([memberEvent("member-update", newA)]);
  });

  it("keeps an update from before a short failure within the window", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));

    expect(
      coalesce(
        coalescer,
        memberEvent("member-update", newA),
        memberEvent("member-failed", newA),
        memberEvent("member-join", newA),
      ),
    ).toEqual(["member-update a"]);
  });

  it.each([
    ["address", member("a", { address: "127.0.0.2", tags: { role: "web" } })],
    ["port", member("a", { port: 7_947, tags: { role: "web" } })],
  ])(
    "delivers both the failure and the join of a member that returns at another %s",
    (_what, back) => {
      const coalescer = new MemberCoalescer();
      coalesce(coalescer, memberEvent("member-join", newA));

      const events = coalesce(
        coalescer,
        memberEvent("member-failed", newA),
        memberEvent("member-join", back),
      );

      expect(events).toEqual(["member-failed a", "member-join a"]);
    },
  );

  it.each([
    ["with another value of a tag", member("a", { tags: { role: "db" } }), true],
    ["with another tag of that value", member("a", { tags: { rank: "web" } }), true],
    ["with one tag more", member("a", { tags: { role: "web", dc: "east" } }), true],
    ["as it was", member("a", { tags: { role: "web" } }), false],
  ] as const)(
    "delivers an update only if the tags changed, for a member that returns %s: %s",
    (_how, back, isChanged) => {
      const coalescer = new MemberCoalescer();
      coalesce(coalescer, memberEvent("member-join", newA));

      const events = coalesce(
        coalescer,
        memberEvent("member-failed", newA),
        memberEvent("member-join", back),
      );

      expect(events).toEqual(isChanged ? ["member-update a"] : []);
    },
  );

  it("keeps an update with unchanged tags that precedes a short failure in the same window", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));

    expect(
      coalesce(
        coalescer,
        memberEvent("member-update", a),
        memberEvent("member-failed", a),
        memberEvent("member-join", a),
      ),
    ).toEqual(["member-update a"]);
  });

  it("drops updates of members whose departure was delivered", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));
    coalesce(coalescer, memberEvent("member-failed", a));

    expect(coalesce(coalescer, memberEvent("member-update", newA))).toEqual([]);
  });

  it("forgets a reaped member, and delivers its next join", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));
    coalesce(coalescer, memberEvent("member-failed", a));

    expect(coalesce(coalescer, memberEvent("member-reap", a))).toEqual(["member-reap a"]);
    expect(coalescer.rememberedCount).toBe(0);
    expect(coalesce(coalescer, memberEvent("member-join", a))).toEqual(["member-join a"]);
  });

  it.each(["member-leave", "member-failed"] as const)(
    "delivers %s before a reap in the same window",
    (kind) => {
      const coalescer = new MemberCoalescer();
      coalesce(coalescer, memberEvent("member-join", a), memberEvent("member-failed", b));

      expect(
        coalesce(
          coalescer,
          memberEvent("member-reap", b),
          memberEvent(kind, a),
          memberEvent("member-reap", a),
        ),
      ).toEqual([`${kind} a`, "member-reap b a"]);
      expect(coalescer.rememberedCount).toBe(0);
    },
  );

  it("delivers no second departure when a member that is known to have failed is pruned", () => {
    const coalescer = new MemberCoalescer();
    coalesce(coalescer, memberEvent("member-join", a));
    coalesce(coalescer, memberEvent("member-failed", a));

    expect(
      coalesce(coalescer, memberEvent("member-leave", a), memberEvent("member-reap", a)),
    ).toEqual(["member-reap a"]);
  });

  it("counts members rather than events towards its limit", () => {
    const coalescer = new MemberCoalescer(2);
    coalescer.add(memberEvent("member-join", a));
    coalescer.add(memberEvent("member-update", a));

    expect(coalescer.isFull).toBe(false);
    coalescer.add(memberEvent("member-join", b));
    expect(coalescer.isFull).toBe(true);
  });

  it("remembers members up to the limit, and delivers events of forgotten ones again", () => {
    const coalescer = new MemberCoalescer(undefined, 1);
    coalesce(coalescer, memberEvent("member-join", a, b));

    expect(coalescer.rememberedCount).toBe(1);
    expect(coalesce(coalescer, memberEvent("member-join", a))).toEqual(["member-join a"]);
  });

  it("accepts only member events", () => {
    const coalescer = new MemberCoalescer();
    const query: QueryEvent = {
      kind: "query",
      lamportTime: 1n,
      id: 1,
      name: "load",
      payload: new Uint8Array(),
      sourceNode: "a",
      timeoutMs: 1,
      respond: () => undefined,
    };

    expect(coalescer.accepts(memberEvent("member-reap", a))).toBe(true);
    expect(coalescer.accepts(userEvent("a", 1n))).toBe(false);
    expect(coalescer.accepts(query)).toBe(false);
    coalescer.add(userEvent("a", 1n));
    coalescer.add(query);
    expect(coalescer.take()).toEqual([]);
  });
});

describe("MemberCoalescer, with arbitrary events", () => {
  const kinds: readonly MemberEventKind[] = [
    "member-join",
    "member-leave",
    "member-failed",
    "member-update",
    "member-reap",
  ];
  const change = fc.record({
    kind: fc.constantFrom(...kinds),
    name: fc.constantFrom("a", "b"),
    role: fc.constantFrom("web", "db"),
  });
  const windows = fc.array(fc.array(change, { maxLength: 6 }), { maxLength: 8 });

  /** Computes the final member table that an application would derive from these events. */
  function known(events: readonly MemberEvent[]): Map<string, string> {
    const table = new Map<string, string>();
    const presence = new Map<string, string>();
    for (const { kind, members } of events) {
      for (const { name, tags } of members) {
        if (kind === "member-reap") {
          presence.delete(name);
          table.delete(name);
          continue;
        }
        if (kind !== "member-update") presence.set(name, kind);
        const status = presence.get(name) ?? "unknown";
        // Ignore the tags of members that have failed or left.
        table.set(name, status === "member-join" ? `${status} ${tags["role"]}` : status);
      }
    }
    return table;
  }

  it("yields the same final state as the uncoalesced events", async () => {
    await fc.assert(
      fc.property(windows, (changes) => {
        const coalescer = new MemberCoalescer();
        const uncoalesced: MemberEvent[] = [];
        const coalesced: MemberEvent[] = [];
        const present = new Set<string>();
        for (const window of changes) {
          for (const { kind, name, role } of window) {
            // Skip impossible sequences: the first event for an unknown member is always a join.
            if (kind === "member-join") present.add(name);
            if (!present.has(name)) continue;
            if (kind === "member-reap") present.delete(name);
            const event = memberEvent(kind, member(name, { tags: { role } }));
            uncoalesced.push(event);
            coalescer.add(event);
          }
          coalesced.push(...coalescer.take());
        }

        expect(known(coalesced)).toEqual(known(uncoalesced));
      }),
      { numRuns: runCount(1000) },
    );
  });

  it("delivers at most one status change, update and reap per changed member and window", async () => {
    await fc.assert(
      fc.property(windows, (changes) => {
        const coalescer = new MemberCoalescer();
        for (const window of changes) {
          for (const { kind, name, role } of window) {
            coalescer.add(memberEvent(kind, member(name, { tags: { role } })));
          }
          const events = coalescer.take();
          const changed = new Set<string>(window.map(({ name }) => name));
          const namesOf = (...wanted: readonly MemberEventKind[]): string[] =>
            events
              .filter(({ kind }) => wanted.includes(kind))
              .flatMap(({ members }) => members.map(({ name }) => name));

          // A member appears at most once in each of these lists. Of the status changes, only a
          // leave or a failure may therefore share a window with the member's reap.
          for (const names of [
            namesOf("member-join", "member-leave", "member-failed"),
            namesOf("member-join", "member-reap"),
            namesOf("member-update"),
          ]) {
            expect(new Set(names).size).toBe(names.length);
            for (const name of names) expect(changed.has(name)).toBe(true);
          }
        }
      }),
    );
  });
});

describe.each([{ address: "127.0.0.2" }, { port: 7947 }])(
  "a member whose endpoint changes: %j",
  (endpoint) => {
    const moved = member("a", endpoint);
    const afterJoin = (...events: readonly MemberEvent[]): string[] => {
      const coalescer = new MemberCoalescer();
      coalesce(coalescer, memberEvent("member-join", a));
      return coalesce(coalescer, ...events);
    };

    it.each(["member-failed", "member-leave"] as const)(
      "is reported with a %s followed by a join",
      (kind) => {
        expect(afterJoin(memberEvent(kind, a), memberEvent("member-join", moved))).toEqual([
          `${kind} a`,
          "member-join a",
        ]);
      },
    );

    it("is reported with an update if it has not departed", () => {
      expect(afterJoin(memberEvent("member-join", moved))).toEqual(["member-update a"]);
    });

    it("is reported as failed before the join of a successor at its former endpoint", () => {
      const events = afterJoin(
        memberEvent("member-join", { ...b, endpoint: a.endpoint }),
        memberEvent("member-failed", a),
        memberEvent("member-join", moved),
        memberEvent("member-reap", moved),
      );

      expect(events).toEqual(["member-failed a", "member-reap a", "member-join b"]);
    });

    it("is reported as failed once if it fails at both endpoints", () => {
      const events = [memberEvent("member-failed", a), memberEvent("member-join", moved)];

      expect(afterJoin(...events, memberEvent("member-failed", moved))).toEqual([
        "member-failed a",
      ]);
    });
  },
);
