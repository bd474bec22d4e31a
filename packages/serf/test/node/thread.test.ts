/** Tests `startSerfThread`. These tests need a build, because worker threads run the built code. */
import { describe, expect, it, vi } from "vitest";
import { payloadText, SerfError, type SerfEvent } from "@x/serf";
import { startSerf, type QueryAnswer, type StartSerfOptions } from "@x/serf/node";
import { startSerfThread } from "@x/serf/thread";
import { Keyring } from "@x/swim";

const bind = "127.0.0.1:0";
const POLL_OPTIONS = { timeout: 30_000, interval: 10 };

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

const responding = (text: string): Pick<StartSerfOptions, "onEvent"> => ({
  onEvent: (event) => event.kind === "query" && event.respond(`${text} ${payloadText(event)}`),
});

describe("a member in a worker thread", () => {
  it("supports the same API as a member in the main thread", async () => {
    const keyring = (): Keyring => Keyring.create([], new Uint8Array(32).fill(1));
    await using mainThread = await startSerf({
      name: "plain",
      bind,
      keyring: keyring(),
      ...responding("p"),
    });
    const serf = await startSerfThread({
      name: "thread",
      bind,
      keyring: keyring(),
      ...responding("t"),
    });
    const events = all(serf.events());
    const outcomes = vi.fn<(outcomes: unknown) => void>();

    await serf.join(`127.0.0.1:${mainThread.localMember.endpoint.port}`, { onOutcomes: outcomes });
    await serf.setTags(new Map([["role", "web"]]));
    await expect
      .poll(() => mainThread.members, POLL_OPTIONS)
      .toEqual(expect.arrayContaining([...serf.members]));
    await serf.roomForEvent();
    expect(serf.hasRoomForEvent).toBe(true);
    serf.userEvent("deploy", "v2");
    const payloadsOf = async (answers: AsyncIterable<QueryAnswer>): Promise<string[]> =>
      (await all(answers)).map((each) => (each.kind === "ack" ? "" : payloadText(each))).sort();
    const query = serf.query("load", "1", { timeoutMs: 30_000 });

    expect(outcomes.mock.calls).toMatchObject([[[{ kind: "joined" }]]]);
    expect(query.expected.toSorted()).toEqual(["plain", "thread"]);
    expect(query.deadlineMs - serf.clock.nowMs()).toBeGreaterThan(10_000);
    expect(await payloadsOf(query)).toEqual(["p 1", "t 1"]);
    expect(query.missing()).toEqual([]);
    expect(await payloadsOf(mainThread.query("load", "2", { timeoutMs: 30_000 }))).toEqual([
      "p 2",
      "t 2",
    ]);
    expect(await serf.keys.list()).toEqual(await mainThread.keys.list());
    expect(serf.members).toBe(serf.members);
    expect(serf.rtt("thread")).toBeTypeOf("number");
    expect(serf.coordinate()).toHaveProperty("error");

    await serf.leave();
    await serf.close();

    expect(await events).toContainEqual(expect.objectContaining({ kind: "user", name: "deploy" }));
    expect(serf).toMatchObject({ state: "shutdown", closeReason: "requested", isEncrypted: true });
    expect(serf.localMember).toMatchObject({ status: "left", tags: { role: "web" } });
    expect(serf.stats()).toHaveProperty("members");
    expect(() => serf.userEvent("late")).toThrow("this member is shut down");
    await expect(serf.setTags({})).rejects.toMatchObject({ code: "not-alive" });
  });

  it("calls the `retryJoin` function in the parent thread, and retries after an error", async () => {
    await using seed = await startSerf({ name: "seed", bind });
    const retryJoin = vi
      .fn<() => Promise<string[]>>()
      .mockRejectedValueOnce(new Error("no list yet"))
      .mockResolvedValue([`127.0.0.1:${seed.localMember.endpoint.port}`]);
    const outcomes: unknown[] = [];
    const onRetryJoin = (some: readonly unknown[]): void => void outcomes.push(...some);

    await using _ = await startSerfThread({
      bind,
      retryJoin,
      retryJoinIntervalMs: 10,
      onRetryJoin,
    });

    await expect
      .poll(() => outcomes, POLL_OPTIONS)
      .toContainEqual(expect.objectContaining({ kind: "joined" }));
    expect(JSON.stringify(outcomes)).toContain("no list yet");
  });

  it("throws and rejects with the same errors as a member in the main thread", async () => {
    const queries: SerfEvent[] = [];
    const more = {
      logger: { write: () => undefined },
      onEvent: (event: SerfEvent) => queries.push(event),
    };
    await using serf = await startSerfThread({ bind, ...more });
    const stop = new AbortController();
    const aborted = all(serf.query("slow", "", { signal: stop.signal, timeoutMs: 60_000 }));
    await expect.poll(() => queries.at(-1)?.kind, POLL_OPTIONS).toBe("query");
    const answer = (): unknown =>
      (queries.at(-1) as SerfEvent & { kind: "query" }).respond("x".repeat(9_000));

    stop.abort(new Error("enough"));

    await expect(aborted).rejects.toThrow("enough");
    await expect(serf.leave({ signal: stop.signal })).rejects.toThrow("enough");
    expect(answer).toThrow(expect.objectContaining({ code: "response-too-large" }));
    expect(() => serf.userEvent("big", "x".repeat(600))).toThrow(SerfError);
    expect(() => serf.userEvent("odd", (() => 1) as never)).toThrow(TypeError);
    await expect(serf.join("")).rejects.toMatchObject({
      name: "SerfError",
      failures: [expect.any(String)],
    });
  });

  it("propagates startup errors, and rejects options that need the parent thread", async () => {
    await using taken = await startSerf({ bind });
    const address = `127.0.0.1:${taken.localMember.endpoint.port}`;

    await expect(startSerfThread({ bind: address })).rejects.toMatchObject({ code: "EADDRINUSE" });
    await expect(startSerfThread({ bind, signal: AbortSignal.abort("early") })).rejects.toBe(
      "early",
    );
    await expect(startSerfThread({ bind, blockedLimitMs: 5 })).rejects.toThrow(
      "blockedLimitMs must be 0 or between 100 and 86400000, got 5",
    );
    await expect(startSerfThread({ bind, vetoMembers: () => "no" } as object)).rejects.toThrow(
      "vetoMembers cannot be used in a worker thread",
    );
  });
});
