/** Tests which heartbeats wait for a stalled disk. */
import { type FileHandle, mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@x/test-support";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { RunningAgents } from "../../support/running-agents.ts";

/** Starts an agent with two passing TTL checks, and then stalls every `fsync`. */
async function startOnStalledDisk() {
  const directory = await mkdtemp(join(tmpdir(), "slow-disk-"));
  const snapshotPath = join(directory, "snapshot");
  const agents = new RunningAgents();
  const { services } = (await agents.start("a", { snapshotPath })).agent;
  for (const id of ["web", "job"]) {
    await services.register([{ name: id, port: 80, check: { ttl: "1h" } }]);
    await services.heartbeat({ id });
  }
  const handle = await open(snapshotPath);
  await handle.close();
  const stalled: (() => void)[] = [];
  const sync = vi
    .spyOn(Object.getPrototypeOf(handle) as FileHandle, "sync")
    .mockImplementation(() => new Promise((resolve) => stalled.push(resolve)));
  const finishSyncs = (): void => stalled.splice(0).forEach((finish) => finish());
  const recover = (): void => {
    sync.mockRestore();
    finishSyncs();
  };
  onTestFinished(async () => {
    recover();
    await agents.close();
    await rm(directory, { recursive: true });
  });
  const acknowledged: string[] = [];
  return {
    services,
    acknowledged,
    finishSyncs,
    recover,
    stall: () => until("a write stalls", () => stalled.length > 0),
    track: (name: string, call: Promise<unknown>) => void call.then(() => acknowledged.push(name)),
  };
}

describe("on a stalled disk, a repeated heartbeat", () => {
  it("does not wait for the saves of other checks, registrations or drains", async () => {
    const { services, acknowledged, stall, track } = await startOnStalledDisk();
    track("change", services.heartbeat({ id: "job", state: "critical" }));
    track("registration", services.register([{ name: "db", port: 81 }]));
    track("drain", services.drain({ id: "job" }));
    await stall();

    track("repeat", services.heartbeat({ id: "web" }));

    await expect.poll(() => acknowledged).toEqual(["repeat"]);
  });

  it("waits for the latest change of its own check, however it addresses the check", async () => {
    const { services, acknowledged, finishSyncs, recover, stall, track } =
      await startOnStalledDisk();
    track("first", services.heartbeat({ id: "job", state: "warning" }));
    await stall();
    track("second", services.heartbeat({ id: "job", state: "critical" }));
    // Apply the tags now, so that the calls wait only for the disk.
    await services.list();
    while (acknowledged.length === 0) {
      finishSyncs();
      await stall();
    }

    track("repeat", services.heartbeat({ check: "service:job", state: "critical" }));
    track("other", services.heartbeat({ id: "web" }));

    await expect.poll(() => acknowledged).toEqual(["first", "other"]);
    recover();
    await expect.poll(() => acknowledged.slice(2).toSorted()).toEqual(["repeat", "second"]);
  });
});
