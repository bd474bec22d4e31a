import { describe, expect, it } from "vitest";
import { Cluster, type ClusterSetup } from "../src/cluster.ts";
import { EventLoadCluster } from "./support/event-load-cluster.ts";

function joinAtOnce(setup: Partial<ClusterSetup> = {}): Cluster {
  const cluster = new Cluster({ seed: 1, layer: "serf", digest: false, ...setup });
  cluster.addMany(16);
  cluster.simulation.runFor(500);
  for (let index = 1; index < 16; index += 1) cluster.join(`m${index}`, "m0");
  return cluster;
}

function timeToAgree({ simulation, views }: Cluster): number {
  return simulation.runUntil(() => views.allAgree, { withinMs: 60_000, everyMs: 10 });
}

describe("members that join concurrently", () => {
  it("converge within two gossip intervals", () => {
    expect(timeToAgree(joinAtOnce())).toBeLessThanOrEqual(400);
  });

  it("converge within a second if the seed uses standard gossip", () => {
    const cluster = joinAtOnce({ swimOf: (name) => ({ eagerGossip: name !== "m0" }) });

    expect(timeToAgree(cluster)).toBeLessThan(1_000);
  });

  it("do not delay a tag change that follows the joins", () => {
    const updated = new Set<string>();
    const cluster = joinAtOnce({
      onEvent: (name, { kind }) => void (kind === "member-update" && updated.add(name)),
    });
    timeToAgree(cluster);

    cluster.setTags("m5", { role: "web" });
    cluster.simulation.runFor(150);

    expect(updated.size).toBe(16);
  });
});

it("three restarted members usually rejoin within 150 ms and always within 2 s", () => {
  const times = [1, 2, 3, 4, 5].map((seed) => {
    const { cluster, names } = new EventLoadCluster(24, seed);
    const victims = names.slice(6, 9);
    for (const name of victims) cluster.crash(name);
    timeToAgree(cluster);
    for (const name of victims) cluster.restart(name, { snapshot: "kept", via: "m0" });
    return timeToAgree(cluster);
  });

  expect(times.filter((timeMs) => timeMs <= 150).length).toBeGreaterThan(times.length / 2);
  expect(Math.max(...times)).toBeLessThanOrEqual(2_000);
});
