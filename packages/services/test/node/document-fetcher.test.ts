import { documentResponse } from "../../src/announcement/document-query.ts";
import { documentHash } from "@x/services/node";
import { CACHE_BYTES_LIMIT } from "../../src/catalogue/document-cache.ts";
import { CatalogueDriver } from "../../src/node/catalogue-driver.ts";
import type { DocumentSource } from "../../src/node/document-fetcher.ts";
import { expect, it, onTestFinished, vi } from "vitest";
import { type Offering, offering } from "../support/service-fixtures.ts";

const { tags, document } = offering([{ service: "web", id: "blue", port: 80 }]);

it.each([
  ["has the document", document.bytes, "blue", /^$/],
  ["does not respond", undefined, "web", /failed before its service document could be fetched/],
  ["sends corrupt data", document.bytes.toReversed(), "web", /does not match its hash/],
])(
  "queries the local agent once about a failed member: the agent %s",
  async (_, bytes, id, warning) => {
    const queried: string[] = [];
    const warnings: string[] = [];
    const driver = new CatalogueDriver({
      clock: { nowMs: () => 0, startTimer: () => ({ cancel() {} }) },
      testConnection: undefined,
      warn: (message) => void warnings.push(message),
      isDirect: () => true,
      async sendQuery(query) {
        queried.push(...query.filterNodes);
        const payload = bytes && documentResponse(query.payload, { ...document, bytes }, 1_024);
        return {
          async *[Symbol.asyncIterator]() {
            if (payload) yield { kind: "response" as const, from: "local", payload };
          },
          close() {},
        };
      },
    });
    onTestFinished(() => driver.close());
    const members = [
      { name: "peer", status: "alive", tags: {} },
      { name: "dead", status: "failed", tags },
    ];

    driver.update({ self: "local", members });
    await driver.whenFetched(Infinity);

    expect(queried).toEqual(["local"]);
    expect(driver.catalogue.instancesOn("dead")).toMatchObject([{ id }]);
    expect(warnings.join()).toMatch(warning);
  },
);

it("does not stay busy during the backoff of a rejected document whose member fails", async () => {
  const bytes = Buffer.from("not JSON");
  const hash = documentHash(bytes);
  const warnings: string[] = [];
  let nowMs = 0;
  const driver = new CatalogueDriver({
    clock: { nowMs: () => nowMs, startTimer: () => ({ cancel() {} }) },
    testConnection: undefined,
    warn: (message) => void warnings.push(message),
    isDirect: () => true,
    sendQuery: async (query) => ({
      async *[Symbol.asyncIterator]() {
        const payload = documentResponse(query.payload, { hash, bytes }, 1_024);
        if (payload && query.filterNodes.includes("peer"))
          yield { kind: "response" as const, from: "peer", payload };
      },
      close() {},
    }),
  });
  onTestFinished(() => driver.close());
  const peer = { name: "peer", status: "alive", tags: { "serf.services": `${hash}:p` } };
  driver.update({ self: "local", members: [peer] });
  await driver.until(() => warnings.join().includes("rejected"), Infinity);

  nowMs += 1_000;
  driver.update({ members: [{ ...peer, status: "failed" }] });

  await expect.poll(() => driver.isBusy).toBe(false);
});

/** Creates a driver whose members respond at once, by default each with its own document. */
function startReader(
  isDirect: boolean,
  offerings: readonly Offering[],
  serve = (from: string): Offering | undefined => offerings[Number(from)],
) {
  const sendQuery = vi.fn<DocumentSource["sendQuery"]>(async (query) => ({
    async *[Symbol.asyncIterator]() {
      const [from = ""] = query.filterNodes;
      const own = serve(from)?.document;
      const answer = own && documentResponse(query.payload, own, 1_024);
      if (answer) yield { kind: "response" as const, from, payload: answer };
    },
    close() {},
  }));
  const driver = new CatalogueDriver({
    clock: {
      nowMs: () => performance.now(),
      startTimer(run, delayMs) {
        const timer = setTimeout(run, delayMs);
        return { cancel: () => clearTimeout(timer) };
      },
    },
    testConnection: undefined,
    warn() {},
    isDirect: () => isDirect,
    sendQuery,
  });
  onTestFinished(() => driver.close());
  const members = offerings.map((each, at) => ({
    name: `${at}`,
    status: "alive",
    tags: each.tags,
  }));
  driver.update({ self: "local", members });
  return { driver, sendQuery };
}

it("has a lower rate limit for gossiped queries than for direct queries", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const offerings = Array.from({ length: 100 }, (_, index) =>
    offering([{ service: "web", id: `web-${index}`, port: 80 }]),
  );
  const [direct, gossiped] = [startReader(true, offerings), startReader(false, offerings)];

  await vi.advanceTimersByTimeAsync(1_000);

  expect(gossiped.sendQuery).toHaveBeenCalled();
  expect(gossiped.sendQuery.mock.calls.length).toBeLessThan(direct.sendQuery.mock.calls.length);
});

it("yields to the event loop while it works through a backlog of documents", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const offerings = Array.from({ length: 100 }, (_, index) =>
    offering([{ service: "web", id: `web-${index}`, port: 80 }]),
  );
  const { driver, sendQuery } = startReader(true, offerings);

  // All fetches become due. After that, responses arrive but no timer fires.
  vi.advanceTimersByTime(5_000);
  await new Promise((resolve) => setImmediate(resolve));

  expect(sendQuery).toHaveBeenCalled();
  expect(sendQuery.mock.calls.length).toBeLessThan(offerings.length);
  await vi.advanceTimersByTimeAsync(100);
  expect(driver.catalogue.service("web")?.instances).toHaveLength(offerings.length);
});

/** Fills the cache with the documents of members that have no instances, and returns their names. */
function fillCache(driver: ReturnType<typeof startReader>["driver"]): readonly string[] {
  const bytes = Buffer.from('{"instances":[]}'.padEnd(CACHE_BYTES_LIMIT / 256));
  return Array.from({ length: 256 }, (_, index) => {
    const name = `filler-${index}`;
    const hash = documentHash(Buffer.from(name));
    driver.update({ members: [{ name, status: "alive", tags: { "serf.services": `${hash}:` } }] });
    expect(driver.core.addDocument(hash, bytes, performance.now())).toBeUndefined();
    return name;
  });
}

it("fetches a document that did not fit again only when the cache has room for it", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { driver, sendQuery } = startReader(true, [{ tags, document }]);
  const fillers = fillCache(driver);
  const fetches = () => sendQuery.mock.calls.filter(([query]) => query.filterNodes.includes("0"));

  await vi.advanceTimersByTimeAsync(3_600_000);

  expect(fetches()).toHaveLength(1);
  expect([...driver.catalogue.missingDocuments()]).toMatchObject([
    { refusal: expect.stringContaining("limited to 67108864 bytes") },
  ]);

  driver.update({ removed: fillers.slice(0, 1) });
  // All consumers see that change at once, so they must keep their own schedules.
  expect(fetches()).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(60_000);

  expect(fetches().map(([query]) => query.relayFactor)).toEqual([undefined, undefined]);
  expect(driver.catalogue.instancesOn("0")).toMatchObject([{ id: "blue" }]);
});

it("does not stay busy if the member of a document that did not fit fails", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { driver } = startReader(true, [{ tags, document }]);
  fillCache(driver);
  await vi.advanceTimersByTimeAsync(120_000);

  driver.update({ members: [{ name: "0", status: "failed", tags }] });
  await vi.advanceTimersByTimeAsync(1_000);

  expect(driver.isBusy).toBe(false);
});

it("does not fetch a document that the local agent sent and that did not fit from its member", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { driver, sendQuery } = startReader(true, [], () => ({ tags, document }));
  fillCache(driver);
  driver.update({ members: [{ name: "peer", status: "failed", tags }] });
  await vi.advanceTimersByTimeAsync(120_000);
  expect(driver.core.lacksRoomFor(document.hash)).toBe(true);
  sendQuery.mockClear();

  driver.update({ members: [{ name: "peer", status: "alive", tags }] });
  await vi.advanceTimersByTimeAsync(600_000);

  expect(sendQuery).not.toHaveBeenCalled();
});

it("fetches a document that the local agent sent as soon as there is room and its member is back", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { driver } = startReader(true, [], () => ({ tags, document }));
  const fillers = fillCache(driver);
  driver.update({ members: [{ name: "peer", status: "failed", tags }] });
  await vi.advanceTimersByTimeAsync(70_000);
  expect(driver.core.lacksRoomFor(document.hash)).toBe(true);

  driver.update({ removed: fillers, members: [{ name: "peer", status: "alive", tags }] });
  await vi.advanceTimersByTimeAsync(1_000);

  expect(driver.catalogue.instancesOn("peer")).toMatchObject([{ id: "blue" }]);
});

it("checks for room at most once a second, however many documents did not fit", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const offerings = Array.from({ length: 300 }, (_, index) =>
    offering([{ service: "web", id: `web-${index}`, port: 80 }]),
  );
  const { driver } = startReader(true, offerings);
  fillCache(driver);
  await vi.advanceTimersByTimeAsync(50_000);
  const checkTimes = new Set<number>();
  vi.spyOn(driver.core, "lacksRoomFor").mockImplementation(() => {
    checkTimes.add(performance.now());
    return true;
  });

  await vi.advanceTimersByTimeAsync(60_000);

  expect(checkTimes.size).toBeGreaterThan(0);
  expect(checkTimes.size).toBeLessThanOrEqual(60);
});

it("queries the local agent once if it is leaving and announces a failed member's document", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { driver, sendQuery } = startReader(true, []);

  driver.update({
    members: [
      { name: "local", status: "leaving", tags },
      { name: "peer", status: "failed", tags },
    ],
  });
  await vi.advanceTimersByTimeAsync(60_000);

  expect(sendQuery).toHaveBeenCalledOnce();
  expect(driver.isBusy).toBe(false);
});

it.each([2, 3, 4])("queries each of %i announcers with and without relays", async (count) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const offerings = Array.from({ length: count }, () => ({ tags, document }));
  const { sendQuery } = startReader(true, offerings, () => undefined);

  await vi.advanceTimersByTimeAsync(600_000);

  const routes = sendQuery.mock.calls.map(
    ([query]) => `${query.filterNodes[0]} ${query.relayFactor}`,
  );
  expect(new Set(routes).size).toBe(2 * count);
});

it("suspends its retries while the driver fetches no documents", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { driver, sendQuery } = startReader(true, [{ tags, document }], () => undefined);
  await vi.advanceTimersByTimeAsync(10_000);

  driver.setBackgroundWork({ fetches: false, hasConsumers: true });
  sendQuery.mockClear();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sendQuery).not.toHaveBeenCalled();

  driver.setBackgroundWork({ fetches: true, hasConsumers: true });
  await vi.advanceTimersByTimeAsync(1_000);
  expect(sendQuery).toHaveBeenCalled();
});

it("ends a wait when the driver closes", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { driver } = startReader(true, []);
  const onEnd = vi.fn<() => void>();
  void driver.until(() => false, Infinity).then(onEnd);

  driver.close();
  await vi.advanceTimersByTimeAsync(0);

  expect(onEnd).toHaveBeenCalledWith(true);
});
