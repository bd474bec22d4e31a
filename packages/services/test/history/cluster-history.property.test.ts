/** Draws what happens to a cluster, and checks that replaying the records gives the same state. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { HistoryRecord } from "../../src/history/history-record.ts";
import { listed, RecordedCatalogue } from "../support/recorded-catalogue.ts";

const name = fc.constantFrom("ip-10-0-1-185.eu-west-1.compute.internal", "web-2", "__proto__");
const step = fc.record({
  name,
  status: fc.constantFrom("alive", "alive", "alive", "suspect", "failed", "left", "reaped"),
  build: fc.constantFrom("1", "2"),
  web: fc.constantFrom("passing", "passing", "critical", "absent"),
  /** For how long the recorder is paused before the step. */
  pauseMs: fc.oneof(
    { weight: 9, arbitrary: fc.constant(0) },
    { weight: 1, arbitrary: fc.constantFrom(4_000, 15_000, 3_600_000) },
  ),
  waitMs: fc.constantFrom(0, 40, 7_000, 120_000, 590_000),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

/** What a reader of the records believes about a member. */
interface Belief {
  status: string;
  build: string;
  web: string | undefined;
}

/** For each transition, the statuses from which it may start, and the status in which it ends. */
const TRANSITIONS: Readonly<Record<string, readonly [readonly string[], string]>> = {
  "first-seen": [["reaped"], "alive"],
  "first-seen-failed": [["reaped"], "failed"],
  "first-seen-left": [["reaped"], "left"],
  refuted: [["alive"], "alive"],
  failed: [["alive", "left"], "failed"],
  recovered: [["failed"], "alive"],
  left: [["alive", "failed"], "left"],
  rejoined: [["left"], "alive"],
  removed: [["alive", "failed", "left"], "reaped"],
};

function perform(cluster: RecordedCatalogue, { name, status, build, web, waitMs }: Step): void {
  cluster.nowMs += waitMs;
  const tags = { build, ...(web !== "absent" && { "service.web": `80:${web}` }) };
  const suspicions = [[name, status === "suspect"] as const];
  if (status === "reaped") cluster.update({ removed: [name], suspicions });
  else {
    const members = [listed(name, status === "suspect" ? "alive" : status, tags)];
    cluster.update({ members, suspicions });
  }
}

/** Applies a record, after checking that it follows from the belief and says something new. */
function replay(belief: Belief, record: HistoryRecord): void {
  const transition = TRANSITIONS[record.kind];
  if (transition !== undefined) {
    expect(transition[0]).toContain(belief.status);
    belief.status = transition[1];
  }
  for (const change of "changes" in record ? record.changes : []) {
    if (change.kind === "member-tag") {
      expect(change.from).toBe(belief.build);
      belief.build = change.to ?? "";
      continue;
    }
    const web = "state" in change ? change.state : "absent";
    expect(web).not.toBe(belief.web);
    expect(change.kind === "found").toBe(belief.web === undefined);
    expect(change.kind === "listed").toBe(belief.web === "absent");
    belief.web = web;
  }
}

describe("ClusterHistory", () => {
  it("invents, repeats and misses nothing, and claims an exact time only when it knows one", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60, size: "max" }), (steps) => {
        const cluster = new RecordedCatalogue();
        const beliefs = new Map<string, Belief>();
        const read = [...cluster.take()];
        const pauses: { readonly lengthMs: number; readonly endMs: number }[] = [];
        for (const each of steps) {
          if (each.pauseMs > 0) {
            const fromMs = cluster.nowMs;
            cluster.nowMs += each.pauseMs;
            cluster.history.addPause(fromMs, cluster.nowMs);
            pauses.push({ lengthMs: each.pauseMs, endMs: cluster.nowMs });
            read.push(...cluster.take());
            expect(read.at(-1)).toMatchObject({ kind: "paused", fromMs, atMs: cluster.nowMs });
          }
          const [wasListed, before] = [
            beliefs.has(each.name),
            cluster.history.conditionOf(each.name),
          ];
          // The first sight of a tag, or of a healthy list of instances, is no change.
          const belief = beliefs.get(each.name) ?? {
            status: "reaped",
            build: each.build,
            web: undefined,
          };
          const isUp = each.status === "alive" || each.status === "suspect";
          if (isUp && each.web !== "critical") belief.web ??= each.web;

          perform(cluster, each);

          const { nowMs } = cluster;
          const isCatchingUp = pauses.some(
            ({ lengthMs, endMs }) => nowMs - endMs < 30 * lengthMs && nowMs - endMs < 600_000,
          );
          for (const record of cluster.take()) {
            expect(record).toMatchObject({ atMs: nowMs, names: [each.name] });
            const isSighting = /^first-seen|^removed/.test(record.kind);
            expect("mayBeLate" in record).toBe(isCatchingUp && !isSighting);
            replay(belief, record);
            read.push(record);
          }
          expect(belief.status).toBe(isUp ? "alive" : each.status);
          if (isUp) expect(belief).toMatchObject({ build: each.build, web: each.web });
          if (each.status !== "reaped") {
            const changed = {
              condition: each.status,
              sinceMs: nowMs,
              isSinceExact: wasListed && !isCatchingUp,
            };
            const isSame = wasListed && before.condition === each.status;
            expect(cluster.history.conditionOf(each.name)).toEqual(isSame ? before : changed);
          }
          if (each.status === "reaped") beliefs.delete(each.name);
          else beliefs.set(each.name, belief);
        }
        expect(cluster.history.after("").records).toEqual(read);
      }),
    );
  });
});
