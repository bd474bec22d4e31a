import { describe, expect, it } from "vitest";
import type { AddressOutcome } from "@x/swim/node";
import { createTestNetwork } from "@x/swim/testing";

describe("retryJoin of startSwim", () => {
  it("reports each failed attempt, survives a throwing seed function, and eventually joins", async () => {
    await using network = createTestNetwork();
    const attempts: string[][] = [];
    const seedLookups = [
      () => Promise.reject(new Error("no credentials")),
      () => "seed" as never,
      () => ["web", "nobody"],
    ];
    await network.start({ name: "seed" });
    const member = await network.start({
      name: "web",
      retryJoin: () => seedLookups.shift()?.() ?? ["seed"],
      onRetryJoin: (outcomes: readonly AddressOutcome[]) =>
        attempts.push(
          outcomes.map(({ text, kind, message }) =>
            text === "retryJoin" ? message : `${text} ${kind}`,
          ),
        ),
    });

    await network.until(() => attempts.length === 4);

    expect(attempts).toEqual([
      ["no credentials"],
      ['the result of retryJoin must be an array of strings, got "seed"'],
      ["nobody unresolved", "web only-itself"],
      ["seed joined"],
    ]);
    expect(member.members).toHaveLength(2);
  });

  it("is ready at once if the member is its only seed", async () => {
    await using network = createTestNetwork();
    const member = await network.start({ name: "web", retryJoin: "web" });

    await network.until(member.ready, { withinMs: 100 });

    expect(member.isReady).toBe(true);
  });

  it("does not rejoin a member that has left, from either side", async () => {
    await using network = createTestNetwork();
    const retryJoin = ["a", "b"];
    const a = await network.start({ name: "a", retryJoin });
    const b = await network.start({ name: "b", retryJoin });
    await network.until(() => a.members.length === 2);

    await network.until(b.leave());
    await network.advance(300_000);

    expect(b.localMember.state).toBe("left");
    expect(a.allMembers.map(({ name }) => name)).toEqual(["a"]);
  });

  it("retries unreachable seeds in turn and backs off from a seed in another cluster", async () => {
    await using network = createTestNetwork();
    let strangerCount = 0;
    const onReport = ({ kind }: { readonly kind: string }): void =>
      void (strangerCount += Number(kind === "stream-rejected"));
    await network.start({ name: "stranger", label: "other", onReport });
    const silent = ["s1", "s2", "s3", "s4", "s5"];
    await network.start({ name: "seed" });
    for (const name of silent) await (await network.start({ name })).close();
    const member = await network.start({
      name: "web",
      retryJoin: ["seed", "stranger", ...silent],
      retryJoinIntervalMs: 1_000,
    });
    await network.advance(100_000);

    await network.start({ name: "s3" });

    await network.until(() => member.members.length === 3, { withinMs: 7_000 });
    expect(strangerCount).toBeGreaterThan(2);
    expect(strangerCount).toBeLessThan(12);
  });
});
