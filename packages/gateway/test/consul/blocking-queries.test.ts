import * as fc from "fast-check";
import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { QueryIndexes } from "../../src/consul/query-indexes.ts";
import { BlockingQueries, type IndexedResponse } from "../../src/consul/blocking-queries.ts";

describe("QueryIndexes", () => {
  it("increases the index only when the response changes", () => {
    const indexes = new QueryIndexes();
    const first = indexes.of("web", "a");
    indexes.of("db", "x");

    const [same, second, third] = ["a", "b", "a"].map((body) => indexes.of("web", body));

    expect(same).toBe(first);
    expect(second).toBeGreaterThan(first);
    expect(third).toBeGreaterThan(second ?? 0);
    expect(String(third)).toMatch(/^[1-9]\d{0,13}$/);
  });

  it("evicts the least recently used query, which then gets a higher index", () => {
    const indexes = new QueryIndexes(2);
    const [a, b] = [indexes.of("a", ""), indexes.of("b", "")];

    indexes.of("a", "");
    indexes.of("c", "");

    expect(indexes.of("a", "")).toBe(a);
    expect(indexes.of("b", "")).toBeGreaterThan(b);
  });
});

/**
 * A key-value store that serves blocking reads. It reports each write to `BlockingQueries` as the
 * name of the changed key. Computing a response takes one event loop iteration.
 */
class Store {
  readonly values = new Map<string, string>();
  readonly reads = new BlockingQueries<string>(() => Promise.resolve());
  readonly ending = new AbortController();
  answerCount = 0;

  set(name: string, value: string): void {
    this.values.set(name, value);
    this.reads.noteChange(name);
  }

  read(key: string, index = 0, waitMs = 600_000): Promise<IndexedResponse> {
    const answer = async (): Promise<string> => {
      this.answerCount += 1;
      const value = this.values.get(key) ?? "";
      await nextTurn();
      if (value === "broken") throw new Error("no list");
      return value;
    };
    const query = { key, render: answer, dependsOn: (name: string) => name === key };
    return this.reads.read(query, { index, waitMs, disconnected: this.ending.signal });
  }
}

describe("BlockingQueries", () => {
  it("responds immediately to an unknown index, whether lower or higher", async () => {
    const store = new Store();
    const response = await store.read("web");

    expect(await store.read("web", 7)).toEqual(response);
    expect(await store.read("web", response.index + 1)).toEqual(response);
  });

  it("limits concurrent computations, and eventually completes them all", async () => {
    const store = new Store();
    const next = nextTurn();
    const responses = Array.from({ length: 100 }, (_, index) => store.read(`web-${index}`));

    await next;
    expect(store.answerCount).toBe(4);

    expect(await Promise.all(responses)).toHaveLength(100);
  });

  it("returns the same response and index on timeout", async () => {
    const store = new Store();
    const response = await store.read("web");

    expect(await store.read("web", response.index, 5)).toEqual(response);
  });

  it("computes one response for all readers of a query", async () => {
    const store = new Store();
    const { index } = await store.read("web");
    const readers = Array.from({ length: 1_000 }, () => store.read("web", index));
    await store.read("web");
    store.answerCount = 0;

    store.set("web", "new");

    expect(new Set((await Promise.all(readers)).map(({ body }) => body))).toEqual(new Set(["new"]));
    expect(store.answerCount).toBe(1);
  });

  it("propagates errors to waiting readers, and stops computing after a disconnect", async () => {
    const store = new Store();
    const [web, db] = [await store.read("web"), await store.read("db")];
    const [failing, leaving] = [store.read("web", web.index), store.read("db", db.index)];

    store.set("web", "broken");
    await expect(failing).rejects.toThrow("no list");
    store.ending.abort(new Error("gone"));
    await expect(leaving).rejects.toThrow("gone");
    store.answerCount = 0;
    store.set("db", "new");
    await nextTurn();

    expect(store.answerCount).toBe(0);
  });

  it("delivers the final value to every reader without spurious wake-ups", async () => {
    const name = fc.constantFrom("web", "db");
    const step = fc.oneof(
      fc.record({ set: name, value: fc.constantFrom("", "a", "b") }),
      fc.record({ follow: name }),
      fc.constant("turn" as const),
    );
    const property = fc.property(fc.array(step, { maxLength: 30 }), async (steps) => {
      const store = new Store();
      const followers: { readonly key: string; readonly seen: IndexedResponse[] }[] = [];
      const follow = async (key: string, seen: IndexedResponse[]): Promise<never> => {
        for (;;) seen.push(await store.read(key, seen.at(-1)?.index));
      };
      for (const each of steps) {
        if (each === "turn") await nextTurn();
        else if ("set" in each) store.set(each.set, each.value);
        else {
          const seen: IndexedResponse[] = [];
          followers.push({ key: each.follow, seen });
          follow(each.follow, seen).catch(() => {});
        }
      }

      const lastValues = followers.map(({ key }) => store.values.get(key) ?? "");
      await expect
        .poll(() => followers.map(({ seen }) => seen.at(-1)?.body), {
          interval: 1,
          timeout: 30_000,
        })
        .toEqual(lastValues);
      store.ending.abort();
      for (const { seen } of followers) {
        for (const [position, { body, index }] of seen.slice(1).entries()) {
          expect(body).not.toBe(seen[position]?.body);
          expect(index).toBeGreaterThan(seen[position]?.index ?? 0);
        }
      }
    });
    await fc.assert(property);
  });
});

describe("after a costly response", () => {
  /** Reads a response that differs each time. `read` returns how long the client waited. */
  function costlyQuery(costMs: number) {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const reads = new BlockingQueries<string>(() => Promise.resolve());
    const answer = (): Promise<string> =>
      new Promise((resolve) => setTimeout(() => resolve(String(performance.now())), costMs));
    const read = async (index: number): Promise<number> => {
      const startMs = performance.now();
      const wait = { index, waitMs: 600_000, disconnected: new AbortController().signal };
      await reads.read({ key: "all", render: answer, dependsOn: () => true }, wait);
      return performance.now() - startMs;
    };
    return { reads, read };
  }

  it.each([
    ["a lone watcher waits for the cooldown", 100, 1, 500],
    ["the cooldown lasts for at most a second", 2_000, 1, 3_000],
    ["a plain read does not wait", 100, 0, 100],
  ])("%s", async (_, costMs, index, expectedMs) => {
    const { read } = costlyQuery(costMs);

    const second = read(1).then(() => read(index));
    await vi.runAllTimersAsync();

    expect(await second).toBe(expectedMs);
  });

  it.each([
    ["the computation", 50, 150],
    ["the cooldown", 150, 100],
  ])(
    "a plain read that joins a watcher during %s skips the cooldown",
    async (_, atMs, expectedMs) => {
      const { read } = costlyQuery(100);
      const watcher = read(1).then(() => read(1));
      await vi.advanceTimersByTimeAsync(atMs);

      const plain = read(0);
      await vi.runAllTimersAsync();
      await watcher;

      expect(await plain).toBe(expectedMs);
    },
  );

  it("a change computes nothing if the last reader has left", async () => {
    const { reads, read } = costlyQuery(100);
    await Promise.all([read(1), vi.advanceTimersByTimeAsync(100)]);

    reads.noteChange("web");

    expect(reads.hasReaders).toBe(false);
    await vi.advanceTimersToNextTimerAsync();
    expect(vi.getTimerCount()).toBe(0);
  });
});
