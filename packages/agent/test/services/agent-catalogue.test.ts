import type { TaggedMember } from "@x/serf/services";
import { createTestNetwork, type SerfTestNetwork } from "@x/serf/testing";
import { beforeEach, describe, expect, it } from "vitest";
import { AgentCatalogue, type AgentView } from "../../src/compat/agent-catalogue.ts";

const REJOIN_MS = 60_000;
const own = { name: "own", status: "alive", tags: {} };
const web = { name: "web", status: "alive", tags: { "service.web": "80:passing" } };
const other = { name: "other", status: "alive", tags: {} };
const ready = { isReady: true, isInDoubt: false, reason: "", suspects: [], hasExchanged: true };
const lonely = {
  ...ready,
  isReady: false,
  isInDoubt: true,
  reason: "it has met nobody",
  hasExchanged: false,
};

let warnings: string[];
let network: SerfTestNetwork;
let kept: AgentCatalogue<TaggedMember>;
beforeEach(() => {
  [warnings, network] = [[], createTestNetwork()];
  const { clock } = network;
  kept = new AgentCatalogue({
    clock,
    // Nobody answers.
    ask: async ({ timeoutMs }) => ({
      close() {},
      async *[Symbol.asyncIterator]() {
        yield* await new Promise<never[]>((end) => clock.startTimer(() => end([]), timeoutMs));
      },
    }),
    isDirect: () => true,
    tryConnection: undefined,
    warn: (text) => void warnings.push(text),
  });
  return () => kept.close();
});

/** @returns the members in the catalogue, if it can be trusted. */
function observe(
  members: readonly TaggedMember[],
  knowledge?: AgentView<TaggedMember>["knowledge"],
): string | undefined {
  kept.observe({ self: "own", members, isComplete: true, knowledge });
  return shown();
}

function shown(): string | undefined {
  return kept.isTrusted
    ? kept.catalogue
        .members()
        .map(({ name, status }) => `${name} ${status}`)
        .join()
    : undefined;
}

describe("the catalogue of our agent", () => {
  it("is trusted only after an exchange: neither a member that it has met nor the timeout will do", async () => {
    expect(observe([own], lonely)).toBeUndefined();
    expect(kept.link.fault).toBe("it has met nobody");
    expect(observe([own, other], { ...ready, hasExchanged: false })).toBeUndefined();

    await network.advance(REJOIN_MS);
    expect(kept.link).toMatchObject({
      isReady: true,
      incomplete: expect.stringContaining("retry_join"),
    });
    expect([shown(), warnings]).toEqual([undefined, [expect.stringContaining("is incomplete")]]);

    expect(observe([own, other], ready)).toBe("other alive,own alive");
    expect(kept.link.incomplete).toBeUndefined();
  });

  it("does not wait again for an agent that has waited long enough", () => {
    expect(observe([own], { ...lonely, isReady: true })).toBeUndefined();
    expect(kept.link).toMatchObject({ isReady: true, doubt: "it has met nobody" });
  });

  it("counts what a restarted agent lacks as failed, also after an exchange, until it has left", () => {
    observe([own, web, other], ready);
    kept.noteLoss();

    expect(observe([own], lonely)).toBe("other failed,own alive,web failed");
    expect(kept.catalogue.service("web")?.serving).toHaveLength(1);
    expect(observe([own, other], ready)).toBe("other alive,own alive,web failed");
    expect(kept.catalogue.missing).toEqual(new Set(["web"]));

    kept.update({ removed: ["web"] });
    expect(shown()).toBe("other alive,own alive");
  });

  it("forgets an absent member after the time of failed ones", async () => {
    observe([own, web], ready);
    kept.noteLoss();
    kept.update({ absentMs: 10_000 });
    observe([own], ready);

    await network.advance(10_000);

    expect(shown()).toBe("own alive");
  });

  it("is complete when the documents of the first list have been given up, whoever comes later", async () => {
    const silent = { ...web, tags: { "serf.services": "nobody-has-it:p" } };

    expect(observe([own, silent], ready)).toBeUndefined();
    expect(kept.link.fault).toContain("still being fetched");

    await network.until(() => kept.isTrusted, { withinMs: 65_000 });
    observe([own, silent, { ...other, tags: { "serf.services": "nor-this-one:p" } }], ready);

    expect([kept.isTrusted, kept.link.fault]).toEqual([true, ""]);
  });

  it("logs no warning for an ordinary restart", async () => {
    observe([own, web], ready);
    kept.noteLoss();
    observe([own], lonely);
    await network.advance(5_000);
    observe([own, web], ready);
    await network.advance(REJOIN_MS);

    expect(warnings).toEqual([]);
  });

  it("warns if a restarted agent has not rejoined after 12 s", async () => {
    observe([own, web], ready);
    kept.noteLoss();
    observe([own], lonely);
    await network.advance(12_000);

    expect(warnings).toEqual([
      expect.stringContaining("may be partitioned"),
      expect.stringContaining('"web" has no usable instance'),
    ]);
  });

  it("says once that the agent may be cut off, and when that is over", () => {
    const failed = { ...web, status: "failed" };

    for (const each of [web, failed, failed, web]) observe([own, each], ready);

    expect(warnings.filter((text) => !text.startsWith("The service"))).toEqual([
      expect.stringContaining("may be partitioned"),
      "Lists no longer keep members that have failed",
    ]);
  });
});

describe("the catalogue of an agent whose settings are unknown", () => {
  it("is complete with another member, or after a minute", async () => {
    expect(observe([own])).toBeUndefined();
    await network.advance(REJOIN_MS);
    expect(shown()).toBe("own alive");

    kept.noteLoss();
    observe([own]);
    expect(kept.link.fault).toContain("lists only itself");
    observe([own, web]);
    expect(kept.link).toEqual({ isReady: true, isAnswering: true, fault: "" });
  });

  it("forgets members that had left, or that the same process has removed", () => {
    observe([own, other, { ...web, status: "left" }]);
    observe([own, { ...web, status: "left" }]);
    kept.noteLoss();

    expect(observe([own])).toBe("own alive");
  });
});
