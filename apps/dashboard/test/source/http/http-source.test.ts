/** Tests the connection states that `HttpSource` reports as the agent goes down and recovers. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { describe, expect, it } from "vitest";
import type { Connection, SourceObserver } from "../../../src/source/cluster-source.ts";
import { HttpSource } from "../../../src/source/http/http-source.ts";
import { crowd, FakeGateway } from "../../support/fake-gateway.ts";
import { fakeSessionStorage } from "../../support/fake-session-storage.ts";

/** An observer that records notifications for tests to await. */
class RecordingObserver implements SourceObserver {
  readonly connections: Connection[] = [];
  memberCount = 0;
  #changed: () => void = () => {};

  /** Waits for the next connection state of the given kind, and discards the states before it. */
  async next(kind: Connection["kind"]): Promise<Connection> {
    for (;;) {
      for (
        let state = this.connections.shift();
        state !== undefined;
        state = this.connections.shift()
      )
        if (state.kind === kind) return state;
      await new Promise<void>((resolve) => {
        this.#changed = resolve;
      });
    }
  }

  connectionChanged(connection: Connection): void {
    this.connections.push(connection);
    this.#changed();
  }

  membersListed(members: readonly unknown[]): void {
    this.memberCount = members.length;
    this.#changed();
  }

  async listed(): Promise<number> {
    while (this.memberCount === 0) {
      await new Promise<void>((resolve) => {
        this.#changed = resolve;
      });
    }
    return this.memberCount;
  }

  servicesListed(): void {}
  historyRead(): void {}
  coordinatesRead(): void {}
  statsRead(): void {}
  statusRead(): void {}
  logged(): void {}
}

async function follow(server: FakeGateway): Promise<{
  readonly notes: RecordingObserver;
  readonly source: HttpSource;
  readonly [Symbol.asyncDispose]: () => Promise<void>;
}> {
  const source = new HttpSource(new URL("../", server.url), fakeSessionStorage());
  const notes = new RecordingObserver();
  const stop = source.watch(notes);
  return {
    notes,
    source,
    [Symbol.asyncDispose]: async () => {
      stop();
      await server.close();
    },
  };
}

describe("HttpSource", () => {
  it("fails a query whose agent died", async ({ onTestFinished }) => {
    let body: unknown;
    const server = createServer((request, response) => {
      body = json(request).finally(() =>
        response.end('{"event":"done","error":"client closed"}\n'),
      );
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, "127.0.0.1"), "listening");
    const base = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const source = new HttpSource(base, fakeSessionStorage());

    const asking = source.sendQuery(
      { name: "load", payload: "", nodes: [], tags: {}, timeoutMs: undefined },
      () => {},
      new AbortController().signal,
    );

    await expect(asking).rejects.toThrow("responses may be missing: client closed");
    // The API rejects an empty list of nodes.
    expect(await body).toEqual({ name: "load", payload: "", tags: {}, ack: true });
  });

  it.concurrent.each(["away", "away, its figures too"] as const)(
    "disconnects while the agent is %s, and reconnects when it recovers",
    async (away) => {
      const server = await FakeGateway.start(crowd(3));
      await using page = await follow(server);
      await page.notes.next("live");

      server.agent = away;
      const lost = await page.notes.next("lost");
      server.agent = "there";
      await page.notes.next("live");

      expect(lost).toMatchObject({
        sinceMs: expect.any(Number),
        reason: expect.stringMatching(
          /^The agent is not responding: gone\. The dashboard reconnects/,
        ),
      });
    },
  );

  it("shows the gateway's cached members if the agent is down at page load", async () => {
    const server = await FakeGateway.start(crowd(3));
    server.agent = "away";
    await using page = await follow(server);

    expect(await page.notes.next("lost")).toMatchObject({ sinceMs: undefined });
    expect(await page.notes.listed()).toBe(3);
  });

  it.each(["there", "away"] as const)(
    "requires the token first when the agent is %s",
    async (state) => {
      const server = await FakeGateway.start(crowd(3), "secret");
      server.agent = state;
      await using page = await follow(server);

      expect(await page.notes.next("locked")).toMatchObject({ wasRefused: false });
      page.source.unlock("wrong");
      expect(await page.notes.next("locked")).toMatchObject({ wasRefused: true });
      page.source.unlock("secret");
      await page.notes.next(state === "there" ? "live" : "lost");
    },
  );
});
