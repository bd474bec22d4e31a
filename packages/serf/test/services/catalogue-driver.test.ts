import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import type { TaggedMember } from "@x/services";
import { documentResponse, type HashedDocument } from "@x/services/internal";
import { CatalogueDriver, testTcpConnection } from "@x/services/node/internal";
import { createTestNetwork } from "@x/serf/testing";
import { isFullSuite } from "@x/test-support";
import { describe, expect, it } from "vitest";
import { type Offering, offering } from "../support/service-fixtures.ts";

type Responder = (request: Uint8Array, member: string) => Uint8Array | undefined;

/**
 * Starts a `CatalogueDriver` in virtual time. `respond` supplies the response to each document
 * request, which arrives after 10 ms. `isUp` supplies the result of each connection test.
 */
function start(respond: Responder, { isDirect = true, isUp = (): boolean => true } = {}) {
  const network = createTestNetwork();
  const { clock } = network;
  const [askedMs, triedMs, warnings] = [[] as number[], [] as number[], [] as string[]];
  const driver = new CatalogueDriver<TaggedMember>({
    clock,
    isDirect: () => isDirect,
    warn: (text) => void warnings.push(text),
    async testConnection() {
      triedMs.push(clock.nowMs());
      return isUp();
    },
    async sendQuery({ payload, filterNodes: [from = ""], timeoutMs }) {
      askedMs.push(clock.nowMs());
      const response = respond(payload, from);
      return {
        close() {},
        async *[Symbol.asyncIterator]() {
          await new Promise<void>((wake) => clock.startTimer(wake, response ? 10 : timeoutMs));
          if (response) yield { kind: "response" as const, from, payload: response };
        },
      };
    },
  });
  const ids = (member: string) => driver.catalogue.instancesOn(member).map(({ id }) => id);
  const enter = (offerings: readonly Pick<Offering, "tags">[], status = "alive"): void =>
    driver.update({ members: offerings.map(({ tags }, at) => ({ name: `m${at}`, status, tags })) });
  const isLoaded = (): boolean => !driver.core.isWaiting && !driver.isBusy;
  return { network, driver, isLoaded, askedMs, triedMs, warnings, ids, enter };
}

function responder(documents: readonly HashedDocument[], byteLimit = 96_000): Responder {
  return (request) =>
    documents.map((each) => documentResponse(request, each, byteLimit)).find(Boolean);
}

const blue = offering([{ service: "web", id: "blue", port: 80 }]);

describe.runIf(isFullSuite())(
  "40 consumers that receive the same update in a cluster of 1,000",
  () => {
    const others = Array.from({ length: 999 }, () => ({ tags: {} }));
    const readers = Array.from({ length: 40 });
    const busiest10Ms = (times: readonly number[]): number =>
      Math.max(...times.map((from) => times.filter((at) => at >= from && at < from + 10).length));

    it("spread their document requests over 0.2 s", async () => {
      const firstMs: number[] = [];
      for (const _ of readers) {
        const setup = start(responder([blue.document]));
        setup.enter([blue, ...others]);
        await setup.network.advance(220);
        expect(setup.ids("m0")).toEqual(["blue"]);
        firstMs.push(...setup.askedMs);
      }

      expect(busiest10Ms(firstMs)).toBeLessThan(25);
    });

    it("spread their connection tests over 0.2 s", async () => {
      const web = { tags: offering([{ service: "web", port: 80 }]).tags };
      const failed = { name: "m0", status: "failed", address: "10.0.1.185", ...web };
      const firstMs: number[] = [];
      for (const _ of readers) {
        const setup = start(responder([]));
        setup.enter([web, ...others]);
        setup.driver.update({ members: [{ ...failed, status: "alive" }] });
        setup.driver.update({ members: [failed] });
        await setup.network.advance(210);
        firstMs.push(...setup.triedMs);
      }

      expect(firstMs).toHaveLength(readers.length);
      expect(busiest10Ms(firstMs)).toBeLessThan(25);
    });
  },
);

describe("service documents", () => {
  it.runIf(isFullSuite())(
    "are fetched once each within 5 s when 5,000 members share 50 documents",
    async () => {
      const kinds = Array.from({ length: 50 }, (_, id) =>
        offering([{ service: "web", id: `${id}` }]),
      );
      const setup = start(responder(kinds.map(({ document }) => document)), { isDirect: false });

      setup.enter(Array.from({ length: 100 }, () => kinds).flat());
      await setup.network.until(() => setup.isLoaded(), { withinMs: 5_000 });

      expect([setup.askedMs.length, setup.ids("m4999")]).toEqual([50, ["49"]]);
    },
  );

  it("of the maximum size are fetched in rate-limited pages despite loss", async () => {
    const large = offering([{ service: "web", id: "large", serviceTags: ["é".repeat(32_000)] }]);
    const respond = responder([large.document], 900);
    let count = 0;
    const setup = start((...request) =>
      (count += 1) % 40 === 0 ? undefined : respond(...request),
    );

    setup.enter([large]);
    await setup.network.until(() => setup.isLoaded(), { withinMs: 10_000 });

    expect(setup.driver.catalogue.instancesOn("m0")[0]?.serviceTags[0]).toHaveLength(32_000);
    expect(setup.askedMs.filter((atMs) => atMs < 1_000).length).toBeLessThanOrEqual(41);
  });

  it("are not fetched a few bytes at a time", async () => {
    const large = offering([{ service: "web", id: "large", serviceTags: ["x".repeat(60_000)] }]);
    const setup = start(responder([large.document], 40));

    setup.enter([large]);
    await setup.network.advance(60_000);

    expect(setup.ids("m0")).toEqual([]);
    expect(setup.askedMs.length).toBeLessThan(20);
  });

  it("are retried until a member responds, with a single warning", async () => {
    const documents: HashedDocument[] = [];
    const setup = start(responder(documents));
    setup.enter([blue]);

    await setup.network.advance(600_000);
    expect(setup.ids("m0")).toEqual(["web"]);
    expect(setup.warnings).toEqual([expect.stringContaining('"m0" may be incomplete')]);
    expect(setup.askedMs.length).toBeLessThan(70);

    documents.push(blue.document);
    await setup.network.advance(10_100);
    expect(setup.ids("m0")).toEqual(["blue"]);
  });

  it.each([
    ["other bytes", new Uint8Array(20), "does not match its hash"],
    ["too many bytes", new Uint8Array(300_000), "the limit is"],
  ])(
    "are rejected if a member sends %s, and later fetched from another member",
    async (_, bytes, why) => {
      const [corrupt, intact] = [
        responder([{ ...blue.document, bytes }]),
        responder([blue.document]),
      ];
      const setup = start((request, member) =>
        (member === "m0" ? corrupt : intact)(request, member),
      );

      setup.enter([blue]);
      await setup.network.advance(1_000);
      expect([setup.ids("m0"), setup.isLoaded()]).toEqual([["web"], true]);
      expect(setup.warnings).toEqual([expect.stringContaining(why)]);

      setup.enter([blue, blue]);
      await setup.network.advance(20_000);
      expect(setup.ids("m0")).toEqual(["blue"]);
    },
  );

  it("fall back to port tags when the initial wait times out", async () => {
    const setup = start(responder([]));
    setup.enter([blue]);
    expect(setup.ids("m0")).toEqual([]);

    await setup.network.until(setup.driver.whenAllFetched(100), { withinMs: 101 });

    expect(setup.ids("m0")).toEqual(["web"]);
  });

  it.each([
    [true, ["job"]],
    [false, []],
  ])(
    "of failed members are requested once from the local agent (available: %s)",
    async (has, ids) => {
      const job = offering([{ service: "job" }]);
      const respond = responder(has ? [job.document] : []);
      const setup = start((request, member) =>
        member === "own" ? respond(request, member) : undefined,
      );

      setup.driver.update({ self: "own" });
      setup.enter([job], "failed");
      await setup.network.until(setup.driver.whenAllFetched(9_000), { withinMs: 500 });
      await setup.network.advance(60_000);

      expect([setup.ids("m0"), setup.askedMs.length]).toEqual([ids, 1]);
      expect(setup.warnings.some((text) => text.includes('"m0" may be incomplete'))).toBe(!has);
    },
  );
});

describe("an instance of a failed member", () => {
  const plain = offering([{ service: "web", port: 80 }]);

  it("gets a connection test immediately, every 10 s for a minute, and then every minute", async () => {
    const setup = start(responder([]));

    setup.enter([plain], "failed");
    await setup.network.advance(7_200_000);

    const seconds = setup.triedMs.map((atMs) => atMs / 1_000);
    expect(seconds.slice(0, 9)).toEqual([0, 10, 20, 30, 40, 50, 60, 120, 180]);
    expect(seconds.at(-1)).toBeGreaterThan(7_100);
    expect(setup.driver.catalogue.service("web")?.serving).toHaveLength(1);
    expect(setup.warnings).toEqual([
      expect.stringContaining("As a last resort, instances on failed members"),
    ]);
  });

  it("is no longer tested or served after a failed connection test", async () => {
    let count = 0;
    const setup = start(responder([]), { isUp: () => (count += 1) !== 2 });

    setup.enter([plain], "failed");
    await setup.network.advance(600_000);

    expect([count, setup.driver.catalogue.service("web")?.serving]).toEqual([2, []]);
  });

  it("passes a connection test only while its port accepts connections", async () => {
    const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const { signal } = new AbortController();

    expect(await testTcpConnection("127.0.0.1", port, signal)).toBe(true);
    await once(server.close(), "close");
    expect(await testTcpConnection("127.0.0.1", port, signal)).toBe(false);
  });
});
