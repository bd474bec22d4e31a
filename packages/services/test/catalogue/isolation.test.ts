import * as fc from "fast-check";
import { runCount } from "@x/test-support";
import { beforeEach, describe, expect, it } from "vitest";
import { Catalogue } from "../../src/catalogue/catalogue.ts";
import type { MemberUpdate } from "../../src/catalogue/catalogue-view.ts";
import { afterRestart } from "../../src/catalogue/member-serialisation.ts";
import { offering } from "../support/service-fixtures.ts";

const PEERS = ["a", "b", "c"];
const OWN = { name: "own", status: "alive", tags: {} };

let catalogue: Catalogue;
let nowMs: number;

function start(): void {
  catalogue = new Catalogue({ fetchesDocuments: true, makesTries: true });
  nowMs = 0;
  catalogue.update({ self: "own", members: [OWN] }, nowMs);
  set("alive", ...PEERS);
}
beforeEach(start);

/** Changes the status of members. Each member hosts a service that has the member's name. */
function set(status: string, ...names: string[]): void {
  const members = names.map((name) => {
    const tags = { [`service.${name}`]: "80:passing" };
    return { name, status: status === "suspect" ? "alive" : status, tags };
  });
  const suspicions = names.map((name) => [name, status === "suspect"] as const);
  catalogue.update({ members, suspicions }, nowMs);
}

function wait(ms: number): void {
  nowMs += ms;
  if (catalogue.nextDeadlineMs() <= nowMs) catalogue.handleTimeout(nowMs);
}

function isolate(...names: string[]): void {
  set("suspect", ...names);
  set("failed", ...names);
}

/** Restarts the agent of a consumer that keeps running. */
function restart(): void {
  catalogue.noteRestart(nowMs);
  catalogue.update({ members: [OWN], isComplete: true, suspects: [] }, nowMs);
}

/** The members with a failed instance that the isolation explains. */
function lost(source = catalogue): readonly string[] {
  return PEERS.filter(
    (name) =>
      source.instancesOn(name).some(({ state }) => state === "failed") &&
      source.isLostToIsolation(name),
  );
}

describe("a failed member", () => {
  it("is lost to the isolation for as long as that lasts, if it was only suspected before", () => {
    isolate(...PEERS);
    wait(7_200_000);

    expect(lost()).toEqual(PEERS);
  });

  it("is not, if it failed while a peer responded, even when an isolation follows", () => {
    isolate("a");
    expect(lost()).toEqual([]);

    isolate("b", "c");
    expect(lost()).toEqual(["b", "c"]);
  });

  it("stops being lost 10 s after the first response, and subscribers learn of that", () => {
    isolate(...PEERS);
    set("alive", "a");
    wait(9_000);
    set("alive", "b");
    wait(999);
    expect(lost()).toEqual(["c"]);
    const changes: unknown[] = [];
    catalogue.subscribe((change) => changes.push(change));

    wait(1);

    expect(lost()).toEqual([]);
    expect(changes).toEqual([{ services: new Set(["c"]), members: new Set(["c"]) }]);
  });

  it("is lost for the rest of the 10 s if its suspicion outlasts the isolation", () => {
    set("suspect", ...PEERS);
    set("alive", "a");
    wait(4_000);
    set("failed", "b");
    expect(lost()).toEqual(["b"]);

    wait(6_000);
    set("failed", "c");
    expect(lost()).toEqual([]);
  });

  it("gets no more time from a second isolation", () => {
    isolate(...PEERS);
    set("alive", "a");
    wait(5_000);
    isolate("a");
    wait(5_000);

    expect(lost()).toEqual(["a"]);
  });

  it("is not lost if it recovers, and then fails while a peer responds", () => {
    isolate(...PEERS);
    set("alive", "a", "b");
    isolate("b");

    expect(lost()).toEqual(["c"]);
  });

  it("stays lost after its recovery, while its instances wait for a new document", () => {
    const announce = (id: string, status: string) => {
      const { tags, document } = offering([{ service: "a", id, port: 80 }]);
      catalogue.update({ members: [{ name: "a", status, tags }], suspects: [] }, nowMs);
      return () => catalogue.addDocument(document.hash, document.bytes, nowMs);
    };
    announce("old", "alive")();
    catalogue.update({ suspects: PEERS }, nowMs);
    announce("old", "failed");

    const deliver = announce("new", "alive");
    expect(lost()).toEqual(["a"]);

    deliver();
    expect(catalogue.isLostToIsolation("a")).toBe(false);
  });
});

describe("a missing member", () => {
  it("is lost only until a peer responds, even if an isolation preceded the restart", () => {
    isolate(...PEERS);
    restart();
    expect(lost()).toEqual(PEERS);

    set("alive", "a");
    expect(lost()).toEqual([]);
  });

  it.each([
    ["is lost if it comes from the agent's own state file", false, ["b", "c"]],
    ["is not lost if it comes from another agent's state file", true, []],
  ])("%s", (_, areInherited, expected) => {
    isolate(...PEERS);
    const saved = catalogue.serialise(["b", "c"], nowMs);
    catalogue = new Catalogue();

    const memories = afterRestart(saved, { ageMs: 0, areInherited });
    catalogue.update({ self: "own", members: [OWN], memories }, nowMs);
    expect(lost()).toEqual(expected);

    set("alive", "a");
    expect(lost()).toEqual([]);
  });
});

it("reports every change of the lost members to subscribers, and to a lagging replica", async () => {
  const steps = fc.record({
    action: fc.constantFrom("alive", "suspect", "suspect", "failed", "left", "restart", "wait"),
    names: fc.subarray(PEERS, { minLength: 1 }),
    isCopied: fc.boolean(),
  });
  const property = fc.property(fc.array(steps, { maxLength: 30, size: "max" }), (history) => {
    start();
    const replica = new Catalogue({ fetchesDocuments: true, makesTries: true });
    const uncopied = new Set(["own", ...PEERS]);
    catalogue.subscribe(({ members }) => members.forEach((name) => uncopied.add(name)));
    const copy = (): MemberUpdate => ({
      self: "own",
      memories: JSON.parse(JSON.stringify(catalogue.serialise(uncopied, nowMs))) as never,
      removed: [...uncopied].filter((name) => catalogue.member(name) === undefined),
      suspects: catalogue.suspects,
    });
    const expectReported = (source: Catalogue, change: () => void): void => {
      const [before, reported] = [new Set(lost(source)), new Set<string>()];
      const stop = source.subscribe(({ services }) => services.forEach((s) => reported.add(s)));
      change();
      stop();
      expect(before.symmetricDifference(new Set(lost(source))).difference(reported).size).toBe(0);
    };

    for (const { action, names, isCopied } of history) {
      expectReported(catalogue, () => {
        if (action === "restart") restart();
        else if (action === "wait") wait(4_000 * names.length);
        else set(action, ...names);
      });
      if (!isCopied) continue;
      expectReported(replica, () => replica.update(copy(), nowMs));
      uncopied.clear();
      expect(lost(replica)).toEqual(lost());
    }
  });

  await fc.assert(property, { numRuns: runCount(300) });
});
