import type { ServiceJson } from "@x/serf/services";
import { h } from "preact";
import { render } from "preact-render-to-string";
import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { memberFilter } from "../../src/model/member-filter.ts";
import { MemberTable } from "../../src/view/member-table.tsx";
import { Card } from "../../src/view/services-panel.tsx";
import { record, servicesJson, type TestMember } from "../support/member-records.ts";

const textOf = (html: string): string => html.replaceAll(/<[^>]+>/g, "");

function show(
  members: readonly TestMember[],
  listed: readonly ServiceJson[] = servicesJson(members),
) {
  const model = new ClusterModel();
  model.membersListed(members, 0);
  model.servicesListed(listed);
  const shared = { nowMs: 0, open: () => {} };
  const rows = { members: model.memberList, services: model.services, filter: undefined };
  const table = render(
    h(MemberTable, { ...shared, ...rows, chosen: undefined, ownName: undefined }),
  );
  return {
    model,
    card: model.services.all
      .map((service) =>
        render(h(Card, { ...shared, service, isSearched: false, filter: () => {} })),
      )
      .join(""),
    rows: table.split("<tr").slice(2).map(textOf),
  };
}

describe("five servers that are drained for a restart", () => {
  it.each([
    [1, "1 of 5 still gets traffic."],
    [5, "5 of 5 still get traffic."],
  ])("are counted and marked if %i still get traffic", (count, text) => {
    const isUp = [4, 3, 2, 1, 0].map((rank) => rank < count);
    const { card, rows } = show(
      isUp.map((up, index) => {
        const check = up ? "80:passing" : "80:critical";
        return record(`m${index}`, { tags: { "service.web": check, "serf.drain.web": "systemd" } });
      }),
    );

    expect(textOf(card)).toContain(text);
    expect(textOf(card)).toContain(`m${isUp.indexOf(true)} draining, still gets traffic`);
    expect(rows.map((row) => row.includes("still gets traffic"))).toEqual(isUp);
  });
});

describe("an instance on a suspected member", () => {
  it("is not green, and the card says why it does not count", () => {
    const members = [0, 1, 2].map((index) => record(`m${index}`, { tags: { role: "web" } }));
    const excluded = { doubt: "suspected", serving: false } as const;
    const listed = servicesJson(members).map((web) => ({
      ...web,
      usable: 2,
      instances: web.instances.map((each) =>
        each.name === "m1" ? { ...each, ...excluded } : each,
      ),
    }));

    const { card, model } = show(members, listed);

    expect(card.match(/(?<=class="sign-)\w+(?=" style)/g)).toEqual(["suspect", "alive", "alive"]);
    expect(textOf(card)).toMatch(/2\/3.*m1 excluded.*its member is not responding/);
    const found = memberFilter("service:web:excluded")(model.memberList, model.services);
    expect(found.map(({ name }) => name)).toEqual(["m1"]);
  });
});
