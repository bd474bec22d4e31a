import type { TaggedMember } from "@x/serf/services";
import { createTestNetwork, type SerfTestNetwork } from "@x/serf/testing";
import { CatalogueDriver } from "@x/services/node/internal";
import { beforeEach, describe, expect, it } from "vitest";
import type { ReadinessSummary } from "../../../src/readiness.ts";
import { agentFacts, linkOf } from "../../../src/services/catalogue/list-state-conversion.ts";

const REJOIN_MS = 60_000;
const own = { name: "own", status: "alive", tags: {} };
const web = { name: "web", status: "alive", tags: { "service.web": "80:passing" } };
const other = { name: "other", status: "alive", tags: {} };
const ready = { isReady: true, isInDoubt: false, reason: "", hasExchanged: true };
const lonely = {
  ...ready,
  isReady: false,
  isInDoubt: true,
  reason: "it has met nobody",
  hasExchanged: false,
};

let warnings: string[];
let network: SerfTestNetwork;
let kept: CatalogueDriver<TaggedMember>;
beforeEach(() => {
  [warnings, network] = [[], createTestNetwork()];
  const { clock } = network;
  kept = new CatalogueDriver({
    clock,
    // Every query times out without a response.
    sendQuery: async ({ timeoutMs }) => ({
      close() {},
      async *[Symbol.asyncIterator]() {
        yield* await new Promise<never[]>((end) => clock.startTimer(() => end([]), timeoutMs));
      },
    }),
    isDirect: () => true,
    testConnection: undefined,
    warn: (text) => void warnings.push(text),
  });
  return () => kept.close();
});

/**
 * Passes the agent's member list to the catalogue.
 *
 * @returns the names and statuses of the catalogue's members, or undefined if the catalogue is not
 *   trusted yet.
 */
function observe(
  members: readonly TaggedMember[],
  knowledge?: ReadinessSummary,
): string | undefined {
  kept.observe(
    { self: "own", members, isComplete: true, suspects: [] },
    agentFacts(knowledge, members.length),
  );
  return shown();
}

function shown(): string | undefined {
  return kept.state !== "unknown"
    ? kept.catalogue
        .members()
        .map(({ name, status }) => `${name} ${status}`)
        .join()
    : undefined;
}

describe("the catalogue of an agent that reports its readiness", () => {
  it("is trusted only after a push/pull, not after merely seeing a member or timing out", async () => {
    expect(observe([own], lonely)).toBeUndefined();
    expect(linkOf(kept).fault).toBe("it has met nobody");
    expect(observe([own, other], { ...ready, hasExchanged: false })).toBeUndefined();

    await network.advance(REJOIN_MS);
    expect(linkOf(kept)).toMatchObject({
      isReady: true,
      incomplete: expect.stringContaining("retry_join"),
    });
    expect([shown(), warnings]).toEqual([undefined, [expect.stringContaining("is incomplete")]]);

    expect(observe([own, other], ready)).toBe("other alive,own alive");
    expect(linkOf(kept).incomplete).toBeUndefined();
  });

  it("is ready immediately if the agent's readiness timeout has already passed", () => {
    expect(observe([own], { ...lonely, isReady: true })).toBeUndefined();
    expect(linkOf(kept)).toMatchObject({ isReady: true, doubt: "it has met nobody" });
  });

  it("keeps members that a restarted agent lacks as failed until they are removed", () => {
    observe([own, web, other], ready);
    kept.noteRestart();

    expect(observe([own], lonely)).toBe("other failed,own alive,web failed");
    expect(kept.catalogue.service("web")?.serving).toHaveLength(1);
    expect(observe([own, other], ready)).toBe("other alive,own alive,web failed");
    expect(kept.catalogue.missing).toEqual(new Set(["web"]));

    kept.update({ removed: ["web"] });
    expect(shown()).toBe("other alive,own alive");
  });

  it("removes an absent member after absentMs", async () => {
    observe([own, web], ready);
    kept.noteRestart();
    kept.update({ absentMs: 10_000 });
    observe([own], ready);

    await network.advance(10_000);

    expect(shown()).toBe("own alive");
  });

  it("becomes complete when the initial document fetches time out, and stays so after new joins", async () => {
    const silent = { ...web, tags: { "serf.services": "nobody-has-it:p" } };

    expect(observe([own, silent], ready)).toBeUndefined();
    expect(linkOf(kept).fault).toContain("still being fetched");

    await network.until(() => kept.state !== "unknown", { withinMs: 65_000 });
    observe([own, silent, { ...other, tags: { "serf.services": "nor-this-one:p" } }], ready);

    expect([kept.state !== "unknown", linkOf(kept).fault]).toEqual([true, ""]);
  });

  it("logs no warning for an ordinary restart", async () => {
    observe([own, web], ready);
    kept.noteRestart();
    observe([own], lonely);
    await network.advance(5_000);
    observe([own, web], ready);
    await network.advance(REJOIN_MS);

    expect(warnings).toEqual([]);
  });

  it("warns if a restarted agent has not rejoined after 12 s", async () => {
    observe([own, web], ready);
    kept.noteRestart();
    observe([own], lonely);
    await network.advance(12_000);

    expect(warnings).toEqual([
      expect.stringContaining("may be partitioned"),
      expect.stringContaining('"web" has no usable instance'),
    ]);
  });

  it("logs the start and the end of a possible partition once each", () => {
    const failed = { ...web, status: "failed" };

    for (const each of [web, failed, failed, web]) observe([own, each], ready);

    expect(warnings.filter((text) => !text.startsWith("The service"))).toEqual([
      expect.stringContaining("may be partitioned"),
      "The fallback to failed members during a possible partition has ended",
    ]);
  });
});

describe("the catalogue of an agent whose settings are unknown", () => {
  it("is trusted once the agent lists another member, or after a minute", async () => {
    expect(observe([own])).toBeUndefined();
    await network.advance(REJOIN_MS);
    expect(shown()).toBe("own alive");

    kept.noteRestart();
    observe([own]);
    expect(linkOf(kept).fault).toContain("lists only itself");
    observe([own, web]);
    expect(linkOf(kept)).toEqual({ isReady: true, isAnswering: true, fault: "" });
  });

  it("forgets members that had left, or that the agent has removed without restarting", () => {
    observe([own, other, { ...web, status: "left" }]);
    observe([own, { ...web, status: "left" }]);
    kept.noteRestart();

    expect(observe([own])).toBe("own alive");
  });
});
