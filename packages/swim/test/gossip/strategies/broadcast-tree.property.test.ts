import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { retransmitLimit } from "@x/gossip-broadcast";
import { MemberRecordPool } from "../../../src/members/member-record.ts";
import { MemberTable } from "../../../src/members/member-table.ts";
import { ringDistances, BroadcastTree } from "../../../src/gossip/strategies/broadcast-tree.ts";

/** How many hops until all members have the news, if each one sends it to the same distances. */
function hopsToAll(memberCount: number, distances: readonly number[]): number {
  let known = new Set([0]);
  let fresh = [0];
  let hops = 0;
  while (known.size < memberCount && fresh.length > 0) {
    hops += 1;
    const next = new Set(known);
    const heard: number[] = [];
    for (const place of fresh) {
      for (const distance of distances) {
        const other = (place + distance) % memberCount;
        if (!next.has(other)) heard.push(other);
        next.add(other);
      }
    }
    known = next;
    fresh = heard;
  }
  return known.size === memberCount ? hops : Infinity;
}

describe("ringDistances", () => {
  it("reaches everybody in log2(n) hops when there are as many transmissions", () => {
    fc.assert(
      fc.property(fc.integer({ min: 2, max: 3_000 }), (memberCount) => {
        const distances = ringDistances(memberCount, 64);

        const logarithm = Math.ceil(Math.log2(memberCount));
        expect(distances.length).toBeLessThanOrEqual(logarithm);
        expect(hopsToAll(memberCount, distances)).toBeLessThanOrEqual(logarithm);
      }),
    );
  });

  it("reaches everybody with however few transmissions", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 2, max: 500 }),
        fc.integer({ min: 1, max: 12 }),
        (memberCount, transmissionCount) => {
          const distances = ringDistances(memberCount, transmissionCount);

          expect(distances.length).toBeLessThanOrEqual(transmissionCount);
          expect(hopsToAll(memberCount, distances)).toBeLessThan(Infinity);
        },
      ),
    );
  });

  it("has each target once, and never goes around the ring", () => {
    for (let memberCount = 2; memberCount < 300; memberCount += 1) {
      for (let transmissionCount = 1; transmissionCount < 10; transmissionCount += 1) {
        const distances = ringDistances(memberCount, transmissionCount);

        expect(new Set(distances).size).toBe(distances.length);
        expect(Math.max(...distances)).toBeLessThan(memberCount);
      }
    }
  });

  it("never needs more than the reference's limit of transmissions (multiplier 4)", () => {
    for (let memberCount = 2; memberCount <= 100_000; memberCount += 37) {
      const needed = ringDistances(memberCount, 64).length;

      expect(needed).toBeLessThan(retransmitLimit(4, memberCount) + (memberCount < 10 ? 1 : 0));
    }
  });

  it.each([
    [2, 8, [1]],
    [16, 8, [1, 2, 4, 8]],
    [20, 5, [1, 2, 4, 8, 16]],
    // With fewer transmissions than binary digits the steps are wider.
    [1_000, 3, [1, 10, 100]],
    [1_000_000, 2, [1, 1_000]],
    [20, 1, [1]],
  ])("of %i members with %i transmissions", (memberCount, transmissionCount, distances) => {
    expect(ringDistances(memberCount, transmissionCount)).toEqual(distances);
  });

  it("is empty for a single member", () => {
    expect(ringDistances(1, 8)).toEqual([]);
  });
});

describe("SpreadRing", () => {
  function tableOf(names: readonly string[]): MemberTable {
    const table = new MemberTable(new MemberRecordPool());
    for (const name of names) table.setState(addTo(table, name), "alive", 0);
    return table;
  }
  function addTo(table: MemberTable, name: string): number {
    return table.add(name, {
      address: Uint8Array.of(127, 0, 0, 1),
      port: 7946,
      meta: new Uint8Array(0),
      versions: new Uint8Array(0),
    });
  }
  function ringOf(table: MemberTable, name: string, plain: readonly string[] = []): BroadcastTree {
    return new BroadcastTree(table, name, (row) => plain.includes(table.record(row).name));
  }
  const none = new Uint8Array(0);
  const names = Array.from({ length: 20 }, (_, index) => `m${index}`);

  it("is the same ring for all members, in whatever order they learned of each other", () => {
    const forward = tableOf(names);
    const backward = tableOf(names.toReversed());
    const told = (table: MemberTable): string[] =>
      ringOf(table, "m3")
        .targets(8, 0)
        .map((row) => table.record(row).name);

    expect(told(forward)).toEqual(told(backward));
    expect(told(forward)).toHaveLength(5);
    expect(told(forward)).not.toContain("m3");
  });

  it("begins with the next member, so that news always reaches everybody", () => {
    const table = tableOf(names);
    const nextOf = (name: string): string => {
      const [row = -1] = ringOf(table, name).targets(8, 0);
      return table.record(row).name;
    };

    const visited = new Set<string>();
    for (let name = "m0"; !visited.has(name); name = nextOf(name)) visited.add(name);

    expect(visited).toEqual(new Set(names));
  });

  it("gets one more target when it has outgrown its longest step", () => {
    const table = tableOf(names.slice(0, 16));
    const ring = ringOf(table, "m3");
    expect(ring.targets(8, 0)).toHaveLength(4);

    table.setState(addTo(table, "m16"), "alive", 0);

    expect(ring.targets(8, 1_000)).toHaveLength(5);
  });

  it("skips dead members, and removes them when it is sorted again", () => {
    const table = tableOf(names);
    const ring = ringOf(table, "m3");
    const [first = 0] = ring.targets(8, 0);
    table.setState(first, "dead", 1);

    expect(ring.targets(8, 0)).not.toContain(first);
    expect(ring.targets(8, 1_000)).toHaveLength(5);
    expect(ring.targets(8, 1_000)).not.toContain(first);
  });

  it("is always the same as if it were sorted again after each change", () => {
    const change = fc.record({
      number: fc.nat(60),
      kind: fc.constantFrom(
        "alive" as const,
        "dead" as const,
        "suspect" as const,
        "remove" as const,
      ),
    });
    fc.assert(
      fc.property(fc.array(fc.array(change, { maxLength: 30 }), { maxLength: 8 }), (rounds) => {
        const table = tableOf(names);
        const ring = ringOf(table, "m3");
        for (const [round, changes] of rounds.entries()) {
          for (const { kind, number } of changes) turn(table, `m${number}`, kind, round);
          const nowMs = (round + 1) * 1_000;

          expect(ring.targets(64, nowMs)).toEqual(ringOf(table, "m3").targets(64, nowMs));
        }
      }),
    );

    function turn(
      table: MemberTable,
      name: string,
      kind: "alive" | "dead" | "suspect" | "remove",
      nowMs: number,
    ): void {
      const row = table.find(name);
      if (kind === "remove") {
        if (row !== undefined && name !== "m3") table.remove(row);
      } else if (row !== undefined) {
        table.setState(row, kind, nowMs);
      } else {
        table.setState(addTo(table, name), kind, nowMs);
      }
    }
  });

  /** Who is sent news that m3 has: by each member to those that were left to it. Plain ones send nothing. */
  function receivers(memberCount: number, plain: readonly string[] = []): string[] {
    const all = Array.from({ length: memberCount }, (_, index) => `m${index}`);
    const table = tableOf(all);
    for (const [index, name] of all.entries()) {
      const address = Uint8Array.of(10, 0, 0, index);
      table.setDescription(table.find(name) ?? 0, { address, port: 1, meta: none, versions: none });
    }
    const told: string[] = [];
    const tell = (name: string, reach: number): void => {
      for (const row of ringOf(table, name, plain).targets(64, 0, reach, memberCount)) {
        const target = table.record(row).name;
        const isNew = !told.includes(target);
        told.push(target);
        const source = table.record(table.find(name) ?? 0).endpoint;
        const left = ringOf(table, target, plain).subtreeSizeFrom(source, 64, 0);
        expect(left).toBeLessThan(Infinity);
        if (isNew && !plain.includes(target)) tell(target, left);
      }
    };
    tell("m3", Infinity);
    return told;
  }

  it("reaches each member exactly once if each sends only to the places that were left to it", () => {
    expect(receivers(16).toSorted()).toEqual(
      Array.from({ length: 16 }, (_, index) => `m${index}`)
        .filter((name) => name !== "m3")
        .toSorted(),
    );
  });

  it("reaches everybody with few copies, whichever members are plain", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 4, max: 120 }),
        fc.uniqueArray(fc.nat(119), { maxLength: 120, size: "max" }),
        (memberCount, numbers) => {
          const plain = numbers.filter((number) => number !== 3).map((number) => `m${number}`);

          const told = receivers(memberCount, plain);

          const others = new Set(told);
          others.delete("m3");
          expect(others.size).toBe(memberCount - 1);
          expect(told.length).toBeLessThan(1.5 * memberCount);
        },
      ),
    );
  });

  it("sends to more in place of plain members only if each member serves a part of the ring", () => {
    const all = Array.from({ length: 32 }, (_, index) => `m${index}`);
    const ring = ringOf(tableOf(all), "m3", all);

    expect(ring.targets(5, 0, Infinity, 64)).toHaveLength(31);
    expect(ring.targets(4, 0, Infinity, 64)).toHaveLength(4);
  });

  it("must serve everybody with news of a plain member, which sends it in rounds", () => {
    const table = tableOf(["m3", "m4"]);
    const source = table.record(table.find("m4") ?? 0).endpoint;

    expect(ringOf(table, "m3").subtreeSizeFrom(source, 8, 0)).toBe(1);
    expect(ringOf(table, "m3", ["m3", "m4"]).subtreeSizeFrom(source, 8, 0)).toBe(Infinity);
  });

  it("has one collector for all: the first member that is neither plain nor suspected", () => {
    const table = tableOf(names);
    const collectorOf = (name: string, plain: readonly string[] = []): string => {
      const row = ringOf(table, name, plain).collector(0);
      return row === undefined ? "nobody" : table.record(row).name;
    };
    const first = collectorOf("m3");
    expect(collectorOf("m7")).toBe(first);

    const second = collectorOf("m3", [first]);
    table.setState(table.find(first) ?? 0, "suspect", 1);

    expect(second).not.toBe(first);
    expect(collectorOf("m7")).toBe(second);
    expect(collectorOf("m7", names)).toBe("nobody");
  });

  it("leaves nothing to others if the targets are far apart or we are not a target of the source", () => {
    const ring = ringOf(tableOf(names), "m3");
    const stranger = { address: "10.9.9.9", port: 7946 };

    expect(ring.subtreeSizeFrom({ address: "127.0.0.1", port: 7946 }, 3, 0)).toBe(Infinity);
    expect(ring.subtreeSizeFrom(stranger, 8, 0)).toBe(Infinity);
    expect(ringOf(tableOf([]), "m3").subtreeSizeFrom(stranger, 8, 0)).toBe(Infinity);
  });

  it("keeps all of its own targets, however many of them are plain", () => {
    const many = Array.from({ length: 1_000 }, (_, index) => `m${index}`);
    const table = tableOf(many);
    const own = ringOf(table, "m3").targets(16, 0);

    const targets = ringOf(table, "m3", many).targets(16, 0);

    expect(targets).toHaveLength(16);
    expect(targets.slice(0, 10)).toEqual(own);
  });

  it("keeps a place for a member that is leaving", () => {
    const table = tableOf(names);
    const before = ringOf(table, "m3").targets(8, 0);

    table.setState(table.find("m3") ?? 0, "left", 1);

    expect(ringOf(table, "m3").targets(8, 0)).toEqual(before);
    expect(before).toHaveLength(5);
  });

  it("has no targets for a member that is not in its own table", () => {
    expect(ringOf(tableOf(names), "stranger").targets(8, 0)).toEqual([]);
  });
});
