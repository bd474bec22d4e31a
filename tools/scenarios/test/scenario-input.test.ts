import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readRequest } from "../src/scenario-flags.ts";
import { checkScenario, UsageError } from "../src/scenario.ts";

function problemsOf(action: () => unknown): readonly string[] {
  try {
    action();
  } catch (error) {
    if (error instanceof UsageError) return error.message.split("\n");
    throw error;
  }
  return [];
}

describe("a scenario file", () => {
  it("may be empty", () => {
    expect(checkScenario({}, "empty.json")).toMatchObject({
      members: 50,
      layer: "swim",
      faults: [],
    });
  });

  it("is rejected with the file, key, value and allowed range of every invalid setting", () => {
    const given = {
      members: 0,
      layer: "raft",
      memers: 3,
      network: { lossRatio: 1.5, latency: { kind: "uniform", minMs: 1 } },
      faults: [{ kind: "explode" }, { kind: "pause", atMs: -1, forMs: 5, member: "m1" }],
    };

    expect(problemsOf(() => checkScenario(given, "bad.json"))).toEqual([
      "bad.json: members: 0: Too small: expected number to be >=1",
      'bad.json: layer: "raft": Invalid option: expected one of "swim"|"serf"',
      "bad.json: network.lossRatio: 1.5: Too big: expected number to be <=1",
      "bad.json: network.latency.maxMs: nothing: Invalid input: expected number, received undefined",
      expect.stringMatching(
        /^bad\.json: faults\.0\.kind: "explode": .* Expected 'crash' \| 'disk'/,
      ),
      "bad.json: faults.1.atMs: -1: Too small: expected number to be >=0",
      'bad.json: Unrecognized key: "memers"',
    ]);
  });

  it("is rejected for unknown members, events without Serf and invalid options", () => {
    const given = {
      members: 3,
      faults: [{ kind: "crash", atMs: 0, member: "m9" }],
      workload: [{ kind: "event", atMs: 0, member: "m1" }],
      options: { gossipFanout: -1 },
    };

    expect(problemsOf(() => checkScenario(given, "bad.json"))).toEqual([
      expect.stringMatching(/^bad\.json: options: .*gossipFanout/),
      "bad.json: m9 is no member: there are m0 to m2",
      'bad.json: event needs "layer": "serf"',
    ]);
  });
});

describe("flags", () => {
  it("override the file and appear in the replay command", () => {
    const directory = mkdtempSync(join(tmpdir(), "scenario-"));
    const file = join(directory, "a.json");
    writeFileSync(file, '{"members": 9, "network": {"lossRatio": 0.1}, "faults": []}');
    const { command, scenario } = readRequest([
      file,
      "--members=5",
      "--latency",
      "5-20",
      "--crash",
      "m1@100+50",
      "--partition=m0,m1@5+6",
      "--out=elsewhere",
    ]);
    rmSync(directory, { recursive: true });

    expect(scenario.members).toBe(5);
    expect(scenario.network).toEqual({
      lossRatio: 0.1,
      latency: { kind: "uniform", minMs: 5, maxMs: 20 },
    });
    expect(scenario.faults).toEqual([
      { kind: "crash", member: "m1", atMs: 100, restartAfterMs: 50 },
      { kind: "partition", atMs: 5, forMs: 6, groups: [["m0", "m1"]] },
    ]);
    expect(command).toBe(
      `pnpm sim ${file} --members=5 --latency=5-20 --crash=m1@100+50 --partition=m0,m1@5+6`,
    );
  });

  it("select the example scenario if only a seed is given", () => {
    const { faults, seed, workload } = readRequest(["--seed=7"]).scenario;

    expect([seed, faults[0]?.kind, workload[0]?.kind]).toEqual([7, "crash", "event"]);
    expect(readRequest(["--members=5"]).scenario.faults).toEqual([]);
  });

  it("are rejected if they are invalid or unknown", () => {
    expect(problemsOf(() => readRequest(["--members=x", "--pause=m1"]))).toEqual([
      'flags: members: "x": Invalid input: expected number, received string',
      "flags: faults.0.forMs: nothing: Invalid input: expected number, received undefined",
    ]);
    expect(() => readRequest(["--speed=9"])).toThrow("Unknown option '--speed'");
  });
});
