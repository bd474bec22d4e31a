import { describe, expect, it } from "vitest";
import { MemberRegistry, type RegistryEntry } from "../../src/members/member-registry.ts";
import { seededRandom } from "../support/serf-parts.ts";
import { swimMember } from "../support/scripted-swim.ts";

/** A table with one member in the given status. */
function tableWith(status: "alive" | "leaving" | "failed" | "left"): {
  registry: MemberRegistry;
  entry: RegistryEntry;
} {
  const registry = new MemberRegistry();
  const entry = registry.joined(swimMember("bar"), 0n, 0);
  if (status === "leaving" || status === "left") registry.acceptLeave(entry, 1n, 1);
  if (status === "failed") registry.departed(swimMember("bar"), false, 1);
  if (status === "left") registry.departed(swimMember("bar"), false, 1);
  expect(entry.status).toBe(status);
  return { registry, entry };
}

describe("MemberRegistry, transitions (Serf specification §5.1)", () => {
  it.each([
    ["alive", "failed"],
    ["leaving", "left"],
    ["failed", "ignored"],
    ["left", "ignored"],
  ] as const)("%s, and SWIM sees it dead: %s", (status, transition) => {
    const { registry } = tableWith(status);
    expect(registry.departed(swimMember("bar"), false, 5)).toBe(transition);
  });

  it("accepts a departure that the member announced, even if its intent was lost", () => {
    const { registry, entry } = tableWith("alive");

    expect(registry.departed(swimMember("bar"), true, 5)).toBe("left");

    expect(entry.status).toBe("left");
    expect(entry.changedAtMs).toBe(5);
  });

  it.each([
    ["alive", "leaving", "leaving"],
    ["leaving", "time-only", "leaving"],
    ["failed", "left", "left"],
    ["left", "time-only", "left"],
  ] as const)("%s, and a newer leave intent: %s", (status, transition, after) => {
    const { registry, entry } = tableWith(status);

    expect(registry.acceptLeave(entry, 9n, 5)).toBe(transition);

    expect(entry.status).toBe(after);
    expect(entry.statusTime).toBe(9n);
  });

  it.each([
    ["alive", "time-only", "alive"],
    ["leaving", "recovered", "alive"],
    ["failed", "time-only", "failed"],
    ["left", "time-only", "left"],
  ] as const)("%s, and a newer join intent: %s", (status, transition, after) => {
    const { registry, entry } = tableWith(status);

    expect(registry.acceptJoin(entry, 9n, 5)).toBe(transition);

    expect(entry.status).toBe(after);
    expect(entry.statusTime).toBe(9n);
  });

  it.each(["alive", "leaving", "failed", "left"] as const)(
    "%s, and SWIM sees it alive: alive, with the status time untouched",
    (status) => {
      const { registry, entry } = tableWith(status);
      const timeBefore = entry.statusTime;

      registry.joined(swimMember("bar", { incarnation: 2 }), 0n, 7);

      expect(entry.status).toBe("alive");
      expect(entry.statusTime).toBe(timeBefore);
      expect(registry.failed.size + registry.left.size + registry.leaving.size).toBe(0);
    },
  );

  it("takes the time of a buffered intent for a member that appears, or comes back", () => {
    const registry = new MemberRegistry();

    const times = [12n, 11n, 13n].map(
      (time) => registry.joined(swimMember("bar"), time, 0).statusTime,
    );

    expect(times).toEqual([12n, 12n, 13n]);
  });

  it("starts the tombstone's time anew when a failed member turns out to have left", () => {
    const { registry, entry } = tableWith("failed");

    registry.acceptLeave(entry, 9n, 500);

    expect(entry.changedAtMs).toBe(500);
  });
});

describe("MemberRegistry, table", () => {
  it("counts a revision for whatever a picture could show, and for nothing else", () => {
    const { registry, entry } = tableWith("alive");
    const revisions = [registry.revision];
    const note = (): void => void revisions.push(registry.revision);

    registry.updated(swimMember("bar"));
    note();
    registry.joined(swimMember("bar"), 0n, 9);
    note();
    registry.acceptLeave(entry, 5n, 1);
    note();
    registry.acceptLeave(entry, 6n, 2);
    note();
    registry.departed(swimMember("bar"), true, 3);
    note();
    registry.erase(entry);
    note();

    const hasChanged = revisions
      .slice(1)
      .map((revision, index) => revision > (revisions[index] ?? 0));
    expect(hasChanged).toEqual([true, true, true, false, true, true]);
  });

  it("counts as present who is neither failed nor left", () => {
    const registry = new MemberRegistry();
    for (const name of ["a", "b", "c", "d", "e"]) registry.joined(swimMember(name), 0n, 0);
    registry.departed(swimMember("a"), false, 1);
    registry.departed(swimMember("b"), true, 1);
    const leaving = registry.find("c");
    if (leaving !== undefined) registry.acceptLeave(leaving, 1n, 1);

    expect([registry.presentCount, registry.size]).toEqual([3, 5]);
  });

  it("stores when a member's status changed", () => {
    const { registry, entry } = tableWith("alive");
    expect(entry.isPrunePending).toBe(false);
    registry.joined(swimMember("bar"), 0n, 50);
    expect(entry.changedAtMs).toBe(0);
    registry.acceptLeave(entry, 1n, 60);

    expect(registry.recover(entry, 70)).toBe("recovered");
    expect(entry.changedAtMs).toBe(70);
    expect(registry.recover(entry, 80)).toBe("ignored");
    expect(registry.departed(swimMember("stranger"), false, 90)).toBe("ignored");
  });

  it("erases the last in the list as well as the first", () => {
    const registry = new MemberRegistry();
    for (const name of ["a", "b", "c"]) registry.joined(swimMember(name), 0n, 0);
    const left = (name: string): string[] => {
      const entry = registry.find(name);
      if (entry !== undefined) registry.erase(entry);
      return registry.entries().map((each) => each.name);
    };

    expect([left("c"), left("a"), left("b")]).toEqual([["a", "b"], ["b"], []]);
  });

  it("gives up after three draws per member where nobody is eligible", () => {
    const { registry } = tableWith("alive");
    registry.joined(swimMember("baz"), 0n, 0);
    let draws = 0;
    const random = (): number => {
      draws += 1;
      return 0.5;
    };

    expect(registry.sample(1, random, () => false)).toEqual([]);
    expect(draws).toBe(6);
  });

  it("returns objects that later changes do not affect", () => {
    const { registry, entry } = tableWith("alive");
    const before = entry.member;

    registry.acceptLeave(entry, 9n, 0);

    expect(entry.member.status).toBe("leaving");
    expect(before.status).toBe("alive");
    expect(Object.isFrozen(before)).toBe(true);
  });

  it("erases from every list, and lets the others be drawn still", () => {
    const registry = new MemberRegistry();
    for (const name of ["a", "b", "c"]) registry.joined(swimMember(name), 0n, 0);
    const a = registry.find("a");
    if (a === undefined) throw new Error("a is missing");

    registry.erase(a);
    registry.erase(a);

    expect(registry.find("a")).toBeUndefined();
    expect(registry.size).toBe(2);
    const names = registry.sample(2, seededRandom(3), () => true).map(({ name }) => name);
    expect(names.toSorted()).toEqual(["b", "c"]);
  });

  it("draws only eligible members, none twice, and different ones each time", () => {
    const registry = new MemberRegistry();
    for (let index = 0; index < 30; index += 1) {
      registry.joined(swimMember(`m${index}`), 0n, 0);
    }
    const random = seededRandom(5);
    const isEven = ({ name }: RegistryEntry): boolean => Number(name.slice(1)) % 2 === 0;

    const draws = Array.from({ length: 5 }, () =>
      registry.sample(3, random, isEven).map(({ name }) => name),
    );

    for (const names of draws) {
      expect(new Set(names).size).toBe(3);
      expect(names.every((name) => Number(name.slice(1)) % 2 === 0)).toBe(true);
    }
    expect(new Set(draws.map((names) => names.join())).size).toBeGreaterThan(1);
  });

  it("draws nobody from an empty table, and ends when nobody is eligible", () => {
    const { registry } = tableWith("alive");
    expect(
      new MemberRegistry().sample(
        3,
        () => 0,
        () => true,
      ),
    ).toEqual([]);
    expect(registry.sample(3, seededRandom(1), () => false)).toEqual([]);
  });
});

describe("MemberRegistry, watchers", () => {
  /** @returns a function that takes what a new watcher was told since its last call. */
  function watched(registry: MemberRegistry): () => string[] {
    const told: string[] = [];
    registry.watch((name, member, isSuspected) =>
      told.push(`${name} ${member?.status ?? "erased"}${isSuspected ? " suspected" : ""}`),
    );
    return () => told.splice(0);
  }

  it("hear of each change, until they stop", () => {
    const { registry, entry } = tableWith("alive");
    const take = watched(registry);
    const late: string[] = [];
    const stop = registry.watch((name) => late.push(name));

    registry.acceptLeave(entry, 1n, 1);
    stop();
    registry.erase(entry);

    expect(take()).toEqual(["bar leaving", "bar erased"]);
    expect(late).toEqual(["bar"]);
  });

  it("hear of a suspicion, and once of its end", () => {
    const { registry, entry } = tableWith("alive");
    const take = watched(registry);

    for (const isSuspected of [true, false, false]) registry.setSuspected(entry, isSuspected);

    expect(take()).toEqual(["bar alive suspected", "bar alive"]);
  });

  it("hear at once of the present suspects, and any change ends a suspicion", () => {
    const { registry, entry } = tableWith("alive");
    registry.setSuspected(entry, true);
    const take = watched(registry);

    registry.updated(swimMember("bar"));

    expect(take()).toEqual(["bar alive suspected", "bar alive"]);
  });

  it("hear of no suspicion of a member that is shown as failed", () => {
    const { registry, entry } = tableWith("failed");
    const take = watched(registry);

    registry.setSuspected(entry, true);

    expect(take()).toEqual([]);
  });
});

describe("MemberRegistry, the last new member", () => {
  it("is none at first, and is not one that comes back", () => {
    const registry = new MemberRegistry();
    expect(registry.lastAddedMs).toBe(-Infinity);

    registry.joined(swimMember("bar"), 0n, 5);
    registry.joined(swimMember("bar"), 0n, 9);

    expect(registry.lastAddedMs).toBe(5);
  });
});
