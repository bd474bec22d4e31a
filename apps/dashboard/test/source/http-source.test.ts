/** What the page is told as the agent behind the gateway goes and comes. */
import { describe, expect, it } from "vitest";
import type { Connection, SourceObserver } from "../../src/source/cluster-source.ts";
import { HttpSource } from "../../src/source/http/http-source.ts";
import { crowd, FakeGateway } from "../support/fake-gateway.ts";
import { fakeSessionStorage } from "../support/fake-session-storage.ts";

/** Keeps what it hears until a test asks for it. */
class Notes implements SourceObserver {
  readonly connections: Connection[] = [];
  memberCount = 0;
  #changed: () => void = () => {};

  /** The first connection of this kind, from now on or already told. */
  async next(kind: Connection["kind"]): Promise<Connection> {
    for (;;) {
      for (let told = this.connections.shift(); told !== undefined; told = this.connections.shift())
        if (told.kind === kind) return told;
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
  happened(): void {}
  coordinatesKnown(): void {}
  figuresRead(): void {}
  statusRead(): void {}
  logged(): void {}
}

async function follow(server: FakeGateway): Promise<{
  readonly notes: Notes;
  readonly source: HttpSource;
  readonly [Symbol.asyncDispose]: () => Promise<void>;
}> {
  const source = new HttpSource(new URL("../", server.url), fakeSessionStorage());
  const notes = new Notes();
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
  it.concurrent.each(["away", "away, its figures too"] as const)(
    "is lost while the agent is %s, and live again when it is back",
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

  it("shows what the gateway has kept to who opens the page while the agent is away", async () => {
    const server = await FakeGateway.start(crowd(3));
    server.agent = "away";
    await using page = await follow(server);

    expect(await page.notes.next("lost")).toMatchObject({ sinceMs: undefined });
    expect(await page.notes.listed()).toBe(3);
  });

  it.each(["there", "away"] as const)(
    "asks for the key first, whether the agent is %s or not",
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
