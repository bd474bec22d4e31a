import { expect, it, onTestFinished, vi } from "vitest";
import {
  decodeKeyReport,
  KEY_STORAGE_QUERY,
  type KeyReport,
} from "../../src/keys/key-storage-query.ts";
import { judgeRollCall } from "../../src/keys/roll-call.ts";
import { RotatingCluster } from "../support/rotating-cluster.ts";

it("asks about a host that only a peer knows, and still lists as leaving", () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const cluster = new RotatingCluster({ seed: 1, memberCount: 3 });
  const { simulation } = cluster;
  // The host powers off before its leave is complete.
  cluster.call("m2", (core, nowMs) => core.leave(nowMs, () => {}));
  simulation.runUntil(() => cluster.status("m1", "m2") === "leaving", {
    withinMs: 5_000,
    everyMs: 1,
  });
  simulation.crash("m2");

  const reports = new Map<string, KeyReport>();
  const handleResponse = (from: string, bytes: Uint8Array) =>
    void reports.set(from, decodeKeyReport(bytes));
  const { name, payload } = KEY_STORAGE_QUERY;
  cluster.call("m0", (core, nowMs) => core.query(name, payload, {}, { handleResponse }, nowMs));
  simulation.runUntil(() => reports.has("m1"), { withinMs: 5_000, everyMs: 1 });
  reports.delete("m0");

  expect(cluster.status("m1", "m2")).toBe("leaving");
  expect(judgeRollCall({ alive: ["m0", "m1"], left: [], reports }, {}).assumeGone).toEqual(["m2"]);
});
