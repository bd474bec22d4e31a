import { beforeEach, describe, expect, it } from "vitest";
import type { ClusterMember } from "../../src/agent/gateway-agent.ts";
import { LAST_RESORT_MS, ListTrust, REJOIN_MS } from "../../src/agent/list-trust.ts";
import { aliveOrLastResort, instancesOnAlive } from "../../src/agent/service-lists.ts";
import { cutOffList, member } from "../support/members.ts";

const own = member("own");
const web = member("web", { role: "web" });
const failed = (name: string, tags = {}): ClusterMember => member(name, tags, { status: "failed" });
const ready = { isReady: true, isInDoubt: false, reason: "", suspects: [] };
const names = (members: readonly ClusterMember[] = []) => members.map(({ name }) => name);

let warnings: string[];
let trust: ListTrust;
beforeEach(() => {
  warnings = [];
  trust = new ListTrust((text) => void warnings.push(text));
});

describe("ListTrust beside our agent", () => {
  const lonely = { ...ready, isReady: false, isInDoubt: true, reason: "it has met nobody" };

  it("has no list until the agent is ready, and keeps the last one over a restart", () => {
    trust.observe({ name: "own", members: [own], knowledge: lonely }, 0);
    expect(trust.list).toBeUndefined();

    trust.observe({ name: "own", members: [own, web], knowledge: ready }, 1);
    trust.noteLoss();
    trust.observe({ name: "own", members: [own], knowledge: lonely }, 2);

    expect(names(trust.list?.members)).toEqual(["own", "web"]);
    expect(trust.link).toMatchObject({ isReady: false, fault: "it has met nobody" });
  });

  it("takes the list of an agent that has waited long enough, with its doubt", () => {
    trust.observe({ name: "own", members: [own], knowledge: { ...lonely, isReady: true } }, 0);

    expect(names(trust.list?.members)).toEqual(["own"]);
    expect(trust.link).toMatchObject({ isReady: true, doubt: "it has met nobody" });
  });

  it("gives the same list until members or suspects change", () => {
    const members = [own, web];
    const lists = [[], [], ["web"], ["web"], []].map((suspects) => {
      trust.observe({ name: "own", members, knowledge: { ...ready, suspects } }, 0);
      return trust.list;
    });

    expect(lists.map((list) => lists.indexOf(list))).toEqual([0, 0, 2, 2, 4]);
  });
});

describe("ListTrust beside an agent whose settings are unknown", () => {
  const observe = (members: readonly ClusterMember[], nowMs: number): readonly string[] => {
    trust.observe({ name: "own", members, knowledge: undefined }, nowMs);
    return names(trust.list?.members);
  };

  it("distrusts a list of one after a restart, for a limited time", () => {
    observe([own, web], 0);
    trust.noteLoss();

    expect(observe([own], 500_000)).toEqual(["own", "web"]);
    expect(observe([own], 500_000 + REJOIN_MS - 1)).toEqual(["own", "web"]);
    expect(trust.link.fault).toContain("lists only itself");
    expect(observe([own], 500_000 + REJOIN_MS)).toEqual(["own"]);
    expect(warnings).toEqual([expect.stringContaining("only itself for 60 s")]);
  });

  it("trusts a list of one if it knew nobody else, or the others had left or were removed", () => {
    expect(observe([own], 0)).toEqual(["own"]);

    observe([own, { ...web, status: "left" }], 1);
    trust.noteLoss();
    expect(observe([own], 2)).toEqual(["own"]);

    observe([own, web], 3);
    expect(observe([own], 4)).toEqual(["own"]);
  });
});

describe("the last resort", () => {
  const observe = (others: readonly ClusterMember[], nowMs: number, suspects: string[] = []) => {
    trust.observe(
      { name: "own", members: [own, ...others], knowledge: { ...ready, suspects } },
      nowMs,
    );
    return names(trust.list?.lastResort);
  };

  it("is there only if all others have failed or are suspected", () => {
    const left = member("left", {}, { status: "left" });

    expect(observe([failed("a"), web, left], 0)).toEqual([]);
    expect(observe([failed("a"), web, left], 1, ["web"])).toEqual(["a"]);
    expect(observe([failed("a"), failed("web"), left], 2)).toEqual(["a", "web"]);
    expect(warnings).toEqual([expect.stringContaining("may be cut off")]);
  });

  it("has each member for a limited time after its failure", () => {
    observe([failed("a"), web], 0);
    const both = [failed("a"), failed("web")];
    observe(both, 10);

    expect(observe(both, LAST_RESORT_MS)).toEqual(["web"]);
    expect(observe(both, LAST_RESORT_MS + 10)).toEqual([]);
  });

  it("never gives a member that was drained or critical", () => {
    const list = cutOffList([
      failed("critical", { "service.web": "80:critical" }),
      failed("drained", { role: "web", "serf.drain": "" }),
      failed("good", { "service.web": "80:warning" }),
    ]);

    expect(aliveOrLastResort(list, names)).toEqual(["good"]);
    expect(instancesOnAlive(list, "WEB").map(({ member }) => member.name)).toEqual(["good"]);
  });
});
