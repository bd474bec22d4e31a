import { describe, expect, it } from "vitest";
import type { SerfReport } from "../../src/serf-report.ts";
import { SerfParts, type SerfPartsSetup } from "../support/serf-parts.ts";

/** Creates a member with ten peers, `m0` to `m9`. */
function parts(setup: SerfPartsSetup = {}): SerfParts {
  const made = new SerfParts(setup);
  for (let index = 0; index < 10; index += 1) made.joined(`m${index}`);
  return made;
}

function fail(member: SerfParts, ...names: readonly string[]): void {
  for (const name of names) member.departed(name).advance(500);
}

/** Reaps the named members, or else all failed members. */
function reap(member: SerfParts, ...names: readonly string[]): void {
  for (const entry of Array.from(member.context.registry.failed)) {
    if (names.length === 0 || names.includes(entry.name))
      member.membership.erase(entry, member.nowMs, false);
  }
}

/** Returns the member's partition reports as strings, such as `detected m0,m1 (9 present)`. */
function partitionReports(member: SerfParts): string[] {
  const format = (report: SerfReport): string[] => {
    if (report.kind !== "partition-detected" && report.kind !== "partition-healed") return [];
    const names = report.members.map(({ name }) => name).join();
    return report.kind === "partition-detected"
      ? [`detected ${names} (${report.presentCount} present)`]
      : [`healed ${names} (${report.missingCount} missing)`];
  };
  return member.settle().reports.flatMap(format);
}

describe("PartitionDetector", () => {
  it("reports a partition once when many members fail together, and once when they return", () => {
    const member = parts();

    fail(member, "m0", "m1", "m2", "m3", "m4");
    member.advance(60_000);
    fail(member, "m5");
    for (const name of ["m0", "m1", "m2", "m3", "m5"]) member.joined(name).advance(500);
    member.advance(60_000);

    expect(partitionReports(member)).toEqual([
      "detected m0,m1,m2,m3,m4 (6 present)",
      "healed m0,m1,m2,m3 (1 missing)",
    ]);
  });

  it("delays the report briefly to collect further failures", () => {
    const member = parts();
    fail(member, "m0", "m1", "m2");
    expect(partitionReports(member)).toEqual([]);

    member.advance(4_500);

    expect(partitionReports(member)).toEqual(["detected m0,m1,m2 (8 present)"]);
  });

  it("does not apply flap damping to members that were partitioned twice", () => {
    const member = parts({ options: { flapFailureLimit: 2 } });
    const returns = (...names: readonly string[]): void => {
      for (const name of names) member.joined(name, { incarnation: 9 }).advance(500);
      expect(names.map((name) => member.status(name))).toEqual(names.map(() => "alive"));
    };

    fail(member, "m0", "m1", "m2", "m3");
    returns("m0", "m1", "m2", "m3");
    fail(member, "m0", "m1", "m2", "m4");

    returns("m0", "m1", "m2", "m4");
  });

  it("releases a held member when a partition begins", () => {
    const member = parts({ options: { flapFailureLimit: 2 } });
    for (let time = 1; time <= 2; time += 1) {
      member.departed("m0").advance(500);
      member.joined("m0", { incarnation: 9 + time }).advance(500);
    }
    expect(member.status("m0")).toBe("failed");

    fail(member, "m1", "m2", "m3");

    expect(member.status("m0")).toBe("alive");
  });

  it("reports nothing about single failures, even if there are many over time", () => {
    const member = parts();

    for (const name of ["m0", "m1", "m2", "m3", "m4"]) member.departed(name).advance(40_000);

    expect(partitionReports(member)).toEqual([]);
  });

  it("ignores members that return immediately or leave gracefully", () => {
    const member = parts();

    for (const name of ["m0", "m1", "m2", "m3"]) member.departed(name);
    for (const name of ["m0", "m1", "m2", "m3"]) member.joined(name);
    for (const name of ["m5", "m6", "m7", "m8"]) member.departed(name, "left");
    member.advance(60_000);

    expect(partitionReports(member)).toEqual([]);
  });

  it("keeps tracking a partition after the unreachable members are reaped", () => {
    const member = parts({ options: { reconnectTimeoutMs: 60_000 } });
    fail(member, "m0", "m1", "m2", "m3");
    member.advance(10_000);

    reap(member);
    member.advance(60_000);
    expect(partitionReports(member)).toHaveLength(1);
    for (const name of ["m0", "m1", "m2"]) member.joined(name);
    member.advance(60_000);

    expect(partitionReports(member).at(-1)).toBe("healed m0,m1,m2 (1 missing)");
  });

  it("ends a partition when new members replace the reaped members, and detects the next", () => {
    const member = parts();
    fail(member, "m0", "m1", "m2", "m3");
    member.advance(10_000);

    reap(member);
    for (const name of ["n0", "n1", "n2", "n3"]) member.joined(name);
    member.advance(60_000);
    fail(member, "m4", "m5", "m6");
    member.advance(60_000);

    expect(partitionReports(member)).toEqual([
      "detected m0,m1,m2,m3 (7 present)",
      "healed  (0 missing)",
      "detected m4,m5,m6 (8 present)",
    ]);
  });

  it.each([
    ["new members", ["n0", "n1", "n2", "n3"], [], ["healed  (0 missing)"]],
    ["too few new members", ["n0"], [], []],
    ["new members that left again", ["n0", "n1", "n2"], ["n0", "n1", "n2"], []],
    ["restarted members", ["m5", "m6", "m7"], [], []],
  ])("counts only real replacements if %s join before the reap", (_, joins, leaves, healed) => {
    const member = parts();
    fail(member, "m0", "m1", "m2", "m3");
    member.advance(10_000);
    for (const name of joins) {
      if (name.startsWith("m")) member.departed(name, "left");
      member.joined(name);
    }
    for (const name of leaves) member.departed(name, "left");
    member.advance(60_000);
    expect(partitionReports(member)).toHaveLength(1);

    reap(member);
    member.advance(60_000);

    expect(partitionReports(member).slice(1)).toEqual(healed);
  });

  describe("if the replacements joined before the old machines failed", () => {
    function replaced(): SerfParts {
      const member = parts();
      for (const name of ["n0", "n1", "n2", "n3", "n4"]) member.joined(name).advance(500);
      fail(member, "m0", "m1", "m2", "m3", "m4");
      return member.advance(60_000);
    }
    const laterReports = (member: SerfParts): string[] =>
      partitionReports(member.advance(60_000)).slice(1);

    it("detects the next partition, and its end, once the old members have been reaped", () => {
      const member = replaced();
      reap(member);

      fail(member, "m5", "m6", "m7");
      member.advance(60_000);
      for (const name of ["m5", "m6", "m7"]) member.joined(name);

      expect(laterReports(member)).toEqual([
        "detected m5,m6,m7 (8 present)",
        "healed m5,m6,m7 (0 missing)",
      ]);
    });

    it("detects the next partition although an unrelated member is still failed", () => {
      const member = replaced();
      fail(member, "m9");
      reap(member.advance(60_000), "m0", "m1", "m2", "m3", "m4");

      fail(member, "m5", "m6", "m7");

      expect(laterReports(member)).toEqual(["detected m5,m6,m7 (7 present)"]);
    });

    it("reports no second partition while a member of the first can still reconnect", () => {
      const member = replaced();
      reap(member, "m0", "m1", "m2", "m3");

      fail(member, "m5", "m6", "m7");

      expect(laterReports(member)).toEqual([]);
    });

    it("still reports the healing of the reaped members after brief or single failures", () => {
      const member = replaced();
      reap(member);

      fail(member, "m5", "m6", "m7", "m9");
      for (const name of ["m5", "m6", "m7"]) member.joined(name);
      member.advance(60_000);
      for (const name of ["m0", "m1", "m2", "m3", "m4"]) member.joined(name);

      expect(laterReports(member)).toEqual(["healed m0,m1,m2,m3,m4 (1 missing)"]);
    });
  });

  it("reports nothing if it is disabled", () => {
    const member = parts({ options: { partitionShare: 0 } });

    fail(member, "m0", "m1", "m2", "m3", "m4");
    member.advance(60_000);

    expect(partitionReports(member)).toEqual([]);
  });
});
