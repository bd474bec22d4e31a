import type { QueryOptions } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { defineQuery } from "@x/serf/typed";
import { describe, expect, it, onTestFinished } from "vitest";

const TIMEOUT_MS = 3_000;

/** Starts five members that respond to every query. `asker` holds `laptop`, which is reachable. */
async function clusterWithHeldMember() {
  const network = createTestNetwork({ latencyMs: 1 });
  onTestFinished(() => network.close());
  const [asker] = await network.startCluster(["asker", "web-1", "web-2", "web-3", "laptop"], {
    flapFailureLimit: 1,
    onEvent: (event) => void (event.kind === "query" && event.respond("ok")),
  });
  await network.advance(20_000);
  network.partition(["laptop"]);
  await network.advance(10_000);
  network.heal();
  await network.advance(10_000);
  expect(asker.member("laptop")?.status).toBe("failed");

  async function responders(options: QueryOptions, payload = ""): Promise<string[]> {
    const names = [];
    const query = asker.query("uptime", payload, { timeoutMs: TIMEOUT_MS, ...options });
    for await (const { from } of query) names.push(from);
    return names;
  }
  return { network, asker, responders };
}

describe.each([
  ["all members", {}],
  ["the held member", { filterNodes: ["laptop"] }],
  ["the held member and a peer", { filterNodes: ["web-1", "laptop"] }],
])("a query to %s", (_title, options) => {
  it("gets the held member's response even if the first packets are lost", async () => {
    const { network, responders } = await clusterWithHeldMember();

    network.partition(["laptop"]);
    const names = responders(options);
    await network.advance(500);
    network.heal();

    expect(await network.until(names)).toContain("laptop");
  });

  it("ends by its timeout if the held member is unreachable", async () => {
    const { network, responders } = await clusterWithHeldMember();
    let names: string[] | undefined;

    network.partition(["laptop"]);
    void responders(options).then((all) => (names = all));
    await network.advance(TIMEOUT_MS + 100);

    expect(names?.includes("laptop")).toBe(false);
  });
});

it("a query to a held member may be as large as any direct query", async () => {
  const { network, responders } = await clusterWithHeldMember();

  const names = responders({ filterNodes: ["laptop"] }, "x".repeat(10_000));

  expect(await network.until(names)).toEqual(["laptop"]);
});

it("askMember fails fast for a held member, as for any member that is listed as failed", async () => {
  const { network, asker } = await clusterWithHeldMember();

  network.partition(["laptop"]);

  await expect(defineQuery("uptime").askMember(asker, "laptop", undefined)).rejects.toMatchObject({
    code: "member-failed",
  });
});
