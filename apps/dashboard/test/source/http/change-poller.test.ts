/** Tests the dashboard's polling against the real HTTP server. */
import { ClusterHistory } from "@x/services/internal";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { FEED_RECORD_LIMIT } from "../../../../../packages/gateway/src/records/record-feed.ts";
import { serve } from "../../../../../packages/gateway/test/support/http-harness.ts";
import { enter, member } from "../../../../../packages/gateway/test/support/members.ts";
import { ClusterModel } from "../../../src/model/cluster-model.ts";
import { entryText } from "../../../src/model/timeline-entry-text.ts";
import { ChangePoller } from "../../../src/source/http/change-poller.ts";
import { GatewayClient } from "../../../src/source/http/gateway-client.ts";
import { readMember } from "../../../src/source/http/gateway-records.ts";

async function openTab(token = "full") {
  const { agent, server } = await serve({ token: "full", readToken: "read" });
  const client = new GatewayClient(new URL(server.url));
  client.key = token;
  const model = new ClusterModel();
  const poller = new ChangePoller(client, model);
  const poll = async () => {
    const pages = await poller.fetch({});
    poller.deliver(pages, model.status.may);
    return pages;
  };
  /** The entries after the start of the history and the first sight of its only member. */
  const timeline = () =>
    model.timeline.entries
      .slice(2)
      .map(entryText)
      .map(({ subject, verb }) => `${subject} ${verb}`);
  return { agent, client, model, poll, timeline };
}

const web = (name: string, state: string) => member(name, { "service.web": `80:${state}` });

describe("ChangePoller", () => {
  it("delivers the same lists as /v1/members and /v1/services after any changes", async () => {
    const { agent, client, model, poll } = await openTab();
    const [members, services] = [
      vi.spyOn(model, "membersListed"),
      vi.spyOn(model, "servicesListed"),
    ];
    const { known } = agent;
    const offer = fc.record({
      service: fc.constantFrom("web", "WEB", "db"),
      id: fc.constantFrom("x", "y", "z"),
      port: fc.constant(80),
      state: fc.constantFrom("passing", "critical"),
      failOpen: fc.boolean(),
    });
    const step = fc.record({
      kind: fc.constantFrom("alive", "alive", "failed", "left", "suspect", "reap", "restart"),
      name: fc.constantFrom("own", "a", "B", "__proto__"),
      offers: fc.uniqueArray(offer, { selector: ({ id }) => id, maxLength: 3 }),
    });
    agent.members = async () => known.members().filter(({ name }) => !known.missing.has(name));

    await fc.assert(
      fc.property(fc.array(step, { maxLength: 3 }), async (steps) => {
        for (const { kind, name, offers } of steps) {
          if (kind === "suspect") known.update({ suspects: [name] }, 0);
          else if (kind === "reap") known.update({ removed: [name] }, 0);
          else if (kind === "restart") {
            known.noteRestart(0);
            known.update({ listed: [name], isComplete: true }, 0);
          } else enter(known, member(name, {}, { status: kind }), offers);
        }
        await poll();

        const listed = (await client.json("GET", "v1/members")) as { members: unknown[] | null };
        const expected = listed.members
          ?.map(readMember)
          .map((each) => ({ ...each, ...agent.history().conditionOf(each.name) }));
        const delivered = members.mock.lastCall?.[0] ?? [];
        const missing = delivered.filter(({ condition }) => condition === "missing");
        expect(new Set(missing.map(({ name }) => name))).toEqual(known.missing);
        expect(new Set(delivered.filter((each) => !missing.includes(each)))).toEqual(
          new Set(expected),
        );
        expect({ services: services.mock.lastCall?.[0] }).toEqual(
          await client.json("GET", "v1/services"),
        );
      }),
      // Each run continues from the previous state, so a failure cannot be shrunk.
      { endOnFailure: true },
    );
  });

  it("loads a large cluster in pages, and then fetches only what has changed", async () => {
    const { agent, client, model, poll } = await openTab();
    agent.list = Array.from({ length: 1_100 }, (_, index) => web(`m${index}`, "passing"));
    expect((await poll()).length).toBeGreaterThan(1);

    agent.known.update({ members: [web("m7", "critical")] }, 0);
    const responses = [await poll(), await client.json("GET", "v1/dashboard/details/web")];

    expect(JSON.stringify(responses).length).toBeLessThan(2_000);
    expect(model.counts.alive).toBe(1_100);
    expect(model.services.all).toMatchObject([
      { usableCount: 1_099, notPassing: [{ name: "m7" }] },
    ]);
  });

  it("reports no change of metadata when a new member's document arrives late", async () => {
    const { agent, model, poll, timeline } = await openTab();
    await poll();
    const tags = { "service.web": "80:passing", "serf.services": "late:p" };
    agent.known.update({ members: [member("new", tags, { status: "failed" })] }, 0);
    agent.known.update({ members: [member("new", tags)] }, 0);
    await poll();
    expect(model.services.instancesOn("new")).toMatchObject([{ meta: {} }]);

    enter(agent.known, member("new"), [{ service: "web", port: 80, meta: { version: "1.2" } }]);
    await poll();

    expect(model.services.instancesOn("new")).toMatchObject([{ meta: { version: "1.2" } }]);
    expect(timeline()).toEqual(["new first seen, already failed", "new recovered"]);
  });

  it("shows an outage that began and ended while the tab was frozen", async () => {
    const { agent, poll, timeline } = await openTab();
    agent.list = [web("a", "passing")];
    await poll();

    for (const state of ["critical", "passing"]) agent.list = [web("a", state)];
    await poll();

    expect(timeline()).toEqual([
      "a lists web",
      "a reports web is critical",
      "a reports web is passing",
    ]);
  });

  it.each([
    ["unknown", { isReady: false, fault: "no seed answers" }, "no seed answers"],
    ["remembered", { isReady: true, fault: "", doubt: "no seed answers" }, "no seed answers"],
    ["complete", { isReady: false, fault: "connection refused" }, ""],
  ] as const)(
    "takes its doubt about a %s list from the same response",
    async (state, link, doubt) => {
      const { agent, model, poll } = await openTab();
      const ready = agent.link;
      Object.assign(agent, { state, link: { ...ready, ...link } });
      await poll();
      expect(model.status).toMatchObject({ doubt, isListUnknown: state === "unknown" });

      Object.assign(agent, { state: "complete", link: ready, list: [member("a"), member("b")] });
      await poll();

      expect(model.counts.alive).toBe(2);
      expect(model.status).toMatchObject({ doubt: "", isListUnknown: false });
    },
  );

  it("discards its records and Since values when a new history begins", async () => {
    const { agent, model, poll } = await openTab();
    agent.list = [member("a", {}, { status: "failed" })];
    await poll();
    expect(model.members.get("a")?.isSinceExact).toBe(true);

    const history = new ClusterHistory(agent.known, "sidecar", Date.now() + 1);
    agent.history = () => history;
    await poll();

    expect(model.timeline.entries).toMatchObject([
      { kind: "started" },
      { kind: "first-seen-failed" },
    ]);
    expect(model.members.get("a")?.isSinceExact).toBe(false);
  });

  it.each([
    ["full", 1_000],
    ["read", 0],
  ])("with the %s token, shows %i lines after the log overflows", async (token, lineCount) => {
    const { agent, model, poll, timeline } = await openTab(token);

    for (let count = 0; count < FEED_RECORD_LIMIT + 5; count += 1) {
      agent.logFeed.push({ event: "log", name: "", fields: { line: `line ${count}` } });
      if (count === 0) await poll();
    }
    await poll();

    expect([model.log.newestFirst().length, timeline()]).toEqual([lineCount, []]);
  });
});
