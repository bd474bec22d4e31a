import { describe, expect, it } from "vitest";
import { firstCards, searchedServices } from "../../src/model/service-cards.ts";
import { ServiceList } from "../../src/model/services.ts";
import { record, servicesJson } from "../support/member-records.ts";

const apps = Array.from({ length: 30 }, (_, index) => `app-${10 + index}`);

function cards(search: string, down: readonly string[] = []): readonly string[] {
  const members = [...apps, "payments", "payments-db", "video"].map((name) => {
    const state = down.includes(name) ? "critical" : "passing";
    return record(`${name}-host`, { tags: { [`service.${name}`]: `80:${state}` } });
  });
  const { all } = new ServiceList(servicesJson(members), new Map());
  return firstCards(all, searchedServices(all, search)).map(({ name }) => name);
}

describe("the service cards", () => {
  it.each(["payments", "service:payments", "dc:a service=PAYMENTS:critical"])(
    "include the service of the search %j, in place of a healthy one",
    (search) => {
      expect(cards(search, ["video"])).toEqual(["video", ...apps.slice(0, 6), "payments"]);
    },
  );

  it.each(["service:db:primary", "service:db:primary:passing"])(
    "include a role whose name has a colon for %j",
    (search) => {
      const members = ["db", "db:primary"].map((role) => record(role, { tags: { role } }));
      const { all } = new ServiceList(servicesJson(members), new Map());

      expect([...searchedServices(all, search)].map(({ name }) => name)).toEqual(["db:primary"]);
    },
  );

  it("include the services whose names contain a term", () => {
    expect(cards("paym").slice(-2)).toEqual(["payments", "payments-db"]);
  });

  it("stay few when a term is part of many names", () => {
    expect(cards("app")).toEqual(cards(""));
  });

  it("hide no outage to make room", () => {
    const down = apps.slice(0, 8);
    expect(cards("video", down)).toEqual([...down, "video"]);
  });
});
