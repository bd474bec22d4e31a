import { describe, expect, it } from "vitest";
import { MemberRegistry, type RegistryEntry } from "../../src/members/member-registry.ts";
import { seededRandom } from "../support/serf-parts.ts";
import { swimMember } from "../support/scripted-swim.ts";

/** Creates a registry that contains one member with the given status. */
function registryWith(status: "alive" | "leaving" | "failed" | "left"): {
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
  ] as const)(
    "when SWIM declares a member with status %s dead, the transition is %s",
    (status, transition) => {
      const { registry } = registryWith(status);
      expect(registry.departed(swimMember("bar"), false, 5)).toBe(transition);
    },
  );

  it("accepts a departure that the member announced, even if its intent was lost", () => {
    const { registry, entry } = registryWith("alive");

    expect(registry.departed(swimMember("bar"), true, 5)).toBe("left");

    expect(entry.status).toBe("left");
    expect(entry.changedAtMs).toBe(5);
  });

  it.each([
    ["alive", "leaving", "leaving"],
    ["leaving", "time-only", "leaving"],
    ["failed", "left", "left"],
    ["left", "time-only", "left"],
  ] as const)(
    "when a member with status %s gets a newer leave intent, the transition is %s",
    (status, transition, after) => {
      const { registry, entry } = registryWith(status);

      expect(registry.acceptLeave(entry, 9n, 5)).toBe(transition);

      expect(entry.status).toBe(after);
      expect(entry.statusTime).toBe(9n);
    },
  );

  it.each([
    ["alive", "time-only", "alive"],
    ["leaving", "recovered", "alive"],
    ["failed", "time-only", "failed"],
    ["left", "time-only", "left"],
  ] as const)(
    "when a member with status %s gets a newer join intent, the transition is %s",
    (status, transition, after) => {
      const { registry, entry } = registryWith(status);

      expect(registry.acceptJoin(entry, 9n, 5)).toBe(transition);

      expect(entry.status).toBe(after);
      expect(entry.statusTime).toBe(9n);
    },
  );

  it.each(["alive", "leaving", "failed", "left"] as const)(
    "when SWIM declares a member with status %s alive, it becomes alive and keeps its status time",
    (status) => {
      const { registry, entry } = registryWith(status);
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

  it("restarts the tombstone timeout when a failed member turns out to have left", () => {
    const { registry, entry } = registryWith("failed");

    registry.acceptLeave(entry, 9n, 500);

    expect(entry.changedAtMs).toBe(500);
  });
});

describe("MemberRegistry, table", () => {
  it("increments the revision only for changes that are visible in the member list", () => {
    const { registry, entry } = registryWith("alive");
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

  it("counts members that are neither failed nor left as present", () => {
    const registry = new MemberRegistry();
    for (const name of ["a", "b", "c", "d", "e"]) registry.joined(swimMember(name), 0n, 0);
    registry.departed(swimMember("a"), false, 1);
    registry.departed(swimMember("b"), true, 1);
    const leaving = registry.find("c");
    if (leaving !== undefined) registry.acceptLeave(leaving, 1n, 1);

    expect([registry.presentCount, registry.size]).toEqual([3, 5]);
  });

  it("stores when a member's status changed", () => {
    const { registry, entry } = registryWith("alive");
    expect(entry.isPrunePending).toBe(false);
    registry.joined(swimMember("bar"), 0n, 50);
    expect(entry.changedAtMs).toBe(0);
    registry.acceptLeave(entry, 1n, 60);

    expect(registry.recover(entry, 70)).toBe("recovered");
    expect(entry.changedAtMs).toBe(70);
    expect(registry.recover(entry, 80)).toBe("ignored");
    expect(registry.departed(swimMember("stranger"), false, 90)).toBe("ignored");
  });

  it("erases both the last and the first entry correctly", () => {
    const registry = new MemberRegistry();
    for (const name of ["a", "b", "c"]) registry.joined(swimMember(name), 0n, 0);
    const left = (name: string): string[] => {
      const entry = registry.find(name);
      if (entry !== undefined) registry.erase(entry);
      return registry.entries().map((each) => each.name);
    };

    expect([left("c"), left("a"), left("b")]).toEqual([["a", "b"], ["b"], []]);
  });

  it("stops sampling after three attempts per member if no member is eligible", () => {
    const { registry } = registryWith("alive");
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
    const { registry, entry } = registryWith("alive");
    const before = entry.member;

    registry.acceptLeave(entry, 9n, 0);

    expect(entry.member.status).toBe("leaving");
    expect(before.status).toBe("alive");
    expect(Object.isFrozen(before)).toBe(true);
  });

  it("samples only the remaining members after an erase", () => {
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

  it("samples eligible members at random, without duplicates", () => {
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

  it("returns an empty sample if the registry is empty or no member is eligible", () => {
    const { registry } = registryWith("alive");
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
  /**
   * Adds a watcher to the registry. The returned function returns the notifications that the
   * watcher has received since the previous call.
   */
  function watched(registry: MemberRegistry): () => string[] {
    const notifications: string[] = [];
    registry.watch((name, member, isSuspected) =>
      notifications.push(`${name} ${member?.status ?? "erased"}${isSuspected ? " suspected" : ""}`),
    );
    return () => notifications.splice(0);
  }

  it("are notified of each change until they unsubscribe", () => {
    const { registry, entry } = registryWith("alive");
    const take = watched(registry);
    const late: string[] = [];
    const stop = registry.watch((name) => late.push(name));

    registry.acceptLeave(entry, 1n, 1);
    stop();
    registry.erase(entry);

    expect(take()).toEqual(["bar leaving", "bar erased"]);
    expect(late).toEqual(["bar"]);
  });

  it("are notified once when a suspicion starts and once when it ends", () => {
    const { registry, entry } = registryWith("alive");
    const take = watched(registry);

    for (const isSuspected of [true, false, false]) registry.setSuspected(entry, isSuspected);

    expect(take()).toEqual(["bar alive suspected", "bar alive"]);
  });

  it("are notified of existing suspicions on subscribing, and any change clears a suspicion", () => {
    const { registry, entry } = registryWith("alive");
    registry.setSuspected(entry, true);
    const take = watched(registry);

    registry.updated(swimMember("bar"));

    expect(take()).toEqual(["bar alive suspected", "bar alive"]);
  });

  it("are not notified when a failed member is suspected", () => {
    const { registry, entry } = registryWith("failed");
    const take = watched(registry);

    registry.setSuspected(entry, true);

    expect(take()).toEqual([]);
  });
});

describe("MemberRegistry, lastAddedMs", () => {
  it("starts at -Infinity, and is not updated when a known member rejoins", () => {
    const registry = new MemberRegistry();
    expect(registry.lastAddedMs).toBe(-Infinity);

    registry.joined(swimMember("bar"), 0n, 5);
    registry.joined(swimMember("bar"), 0n, 9);

    expect(registry.lastAddedMs).toBe(5);
  });
});
