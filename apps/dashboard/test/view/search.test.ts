/** Renders a member's row and panel, and searches for the words that they show. */
import type { ServiceJson } from "@x/serf/services";
import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { h } from "preact";
import { renderToString } from "preact-render-to-string";
import { expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { memberFilter } from "../../src/model/member-filter.ts";
import { CONDITIONS } from "../../src/model/member-view.ts";
import { browserStorage } from "../../src/source/browser-storage.ts";
import { HttpSource } from "../../src/source/http/http-source.ts";
import { MemberDrawer } from "../../src/view/member-drawer.tsx";
import { MemberTable } from "../../src/view/member-table.tsx";
import { record, servicesJson } from "../support/member-records.ts";

const NAME = "host";
const part = fc.constantFrom("a", "Web", "1.2", "0", "É", "-", ".", ":", "=", " ", "(", "standby");
const text = fc.array(part, { maxLength: 4 }).map((parts) => parts.join(""));
const key = text.filter((each) => each !== "");
const pairs = fc.dictionary(key, fc.oneof(text, fc.constantFrom(...CONDITIONS)), { maxKeys: 3 });
const instance = fc.record({
  service: fc.constantFrom("web", "Web-Admin", "db", "left"),
  check: fc.constantFrom("passing", "warning", "critical"),
  id: fc.option(fc.constantFrom("Blue", "web:80", "alive"), { nil: undefined }),
  service_tags: fc.array(fc.oneof(key, fc.constantFrom(...CONDITIONS)), { maxLength: 2 }),
  meta: pairs,
});
const member = fc.record({
  status: fc.constantFrom("alive", "leaving", "left", "failed"),
  isSuspect: fc.boolean(),
  tags: pairs,
  stateTags: fc.constantFrom<Record<string, string>>(
    {},
    { role: "cache" },
    { "serf.drain": "new disk" },
    { "serf.drain.web": "deploy" },
    { "serf.withheld": "web:held,db:standby" },
  ),
  instances: fc.uniqueArray(instance, { maxLength: 3, selector: ({ service }) => service }),
});

/** Returns the words inside the elements that show a state, a service, a tag or metadata. */
function wordsOf(html: string): readonly string[] {
  const isInside = [false];
  let shown = "";
  for (const [token] of html.matchAll(/<[^>]*>|[^<]+/g)) {
    if (token.startsWith("</")) isInside.pop();
    else if (!token.startsWith("<")) shown += isInside.at(-1) === true ? token : "";
    else if (!token.endsWith("/>")) {
      isInside.push(isInside.at(-1) === true || /class="(?:tag|condition)\b/.test(token));
      shown += " ";
    }
  }
  return shown.match(/\S+/g) ?? [];
}

it("finds a member by every word that shows its state, a service, a tag or metadata", async () => {
  const source = new HttpSource(new URL("http://127.0.0.1/"), browserStorage("sessionStorage"));
  const property = fc.property(member, ({ instances, isSuspect, stateTags, status, tags }) => {
    const portTags = instances.map(({ check, service }) => [`service.${service}`, `80:${check}`]);
    const allTags = { ...tags, ...stateTags, ...Object.fromEntries(portTags) };
    const listed = [record(NAME, { status, isSuspect, tags: allTags })];
    const services = servicesJson(listed).map((service): ServiceJson => {
      const document = instances.find((each) => each.service === service.name);
      const { id = service.name, meta = {}, service_tags = [] } = document ?? {};
      return {
        ...service,
        instances: service.instances.map((each) => ({ ...each, id, meta, service_tags })),
      };
    });
    const model = new ClusterModel();
    model.membersListed(listed, 0);
    model.servicesListed(services);

    const shared = { nowMs: 0, open: () => {} };
    const table = { members: model.memberList, services: model.services, filter: undefined };
    const words = [
      renderToString(h(MemberTable, { ...shared, ...table, chosen: NAME, ownName: "other" })),
      renderToString(h(MemberDrawer, { ...shared, name: NAME, model, source, close: () => {} })),
    ].flatMap(wordsOf);

    const finds = (word: string) => memberFilter(word)(model.memberList, model.services).length > 0;
    expect(words.length).toBeGreaterThan(1);
    expect(words.filter((word) => !finds(word))).toEqual([]);
  });
  await fc.assert(property, { numRuns: runCount(3_000) });
});
