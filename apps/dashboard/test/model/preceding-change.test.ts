import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { changeBeforeCheck, changeBeforeFailure } from "../../src/model/preceding-change.ts";
import { TIMELINE_LIMIT } from "../../src/model/timeline.ts";
import type { MemberActivityKind, MemberStatus } from "../../src/source/cluster-source.ts";
import { record, servicesJson } from "../support/member-records.ts";

const web = (name: string, state: string, tags = {}) =>
  record(name, { tags: { "service.web": `80:${state}`, ...tags } });

const EVENTS: Readonly<Record<string, MemberActivityKind>> = {
  joins: "member-join",
  leaves: "member-leave",
  fails: "member-failed",
  heals: "member-partition-healed",
};
const STATUSES: Readonly<Record<string, MemberStatus>> = { leaves: "left", fails: "failed" };

/**
 * Plays one step every two seconds, as seen by the member `self`. A step is a gap, the name of a
 * user event, or members with their service's new state and an optional key of `EVENTS`. The step
 * `pause` lets a minute pass.
 */
function modelAfter(steps: readonly string[], mode = "live"): ClusterModel {
  const isPast = mode === "replayed";
  const model = new ClusterModel();
  const known = new Map(["a", "b"].map((name) => [name, web(name, "passing")]));
  const list = (atMs: number) => model.servicesListed(servicesJson([...known.values()]), atMs);
  model.statsRead({ agent: { name: "self" } }, 0);
  model.membersListed([...known.values()], 0);
  if (!isPast) list(0);
  let atMs = -2_000;
  for (const [index, step] of steps.entries()) {
    atMs += step === "pause" ? 60_000 : 2_000;
    if (step === "pause") continue;
    const [name = "", state, verb = ""] = step.split(" ");
    if (state !== undefined) {
      const names = name.split(",");
      const status = STATUSES[verb] ?? "alive";
      const members = names.map((each) =>
        each === "self" ? record(each) : { ...web(each, state), status },
      );
      for (const member of members) known.set(member.name, member);
      model.happened({ kind: EVENTS[verb] ?? "member-update", atMs, names, members }, isPast);
    } else if (name === "gap") model.happened({ kind: "gap", atMs, count: 0 }, isPast);
    else model.happened({ kind: "user", atMs, name, payload: "" }, isPast);
    if (!isPast || index === steps.length - 1) list(atMs);
  }
  return model;
}

const RESTARTS = [
  ["backup", "self,a,c passing joins"],
  ["backup", "self passing joins", "a,c passing joins"],
  ["backup", "gap", "a,c passing joins"],
  ["backup", "self,a passing joins", "c passing joins", "d passing joins"],
];

describe.each(["live", "replayed"])("the change before a failed health check, %s", (mode) => {
  const changeAfter = (steps: readonly string[]) => changeBeforeCheck(modelAfter(steps, mode));

  it.each([
    [["deploy", "a critical"], 2_000],
    [["deploy", "a critical", "rollback", "b critical"], 2_000],
    [["deploy", "a critical", "a passing", "b critical"], 6_000],
    [["backup", "a critical", "a passing", "deploy", "a critical"], 8_000],
    [["deploy", "a warning", "a critical"], 4_000],
    [["self,a,b passing joins", "deploy", "a critical"], 4_000],
  ])("is the deployment in %j", (steps, failedMs) => {
    expect(changeAfter(steps)).toMatchObject({
      entry: { name: "deploy" },
      service: "web",
      failedMs,
    });
  });

  it.each([
    [["a critical", "deploy"]],
    [["deploy", "a critical", "a passing"]],
    [["deploy", "a critical", "gap"]],
    [["deploy", "a critical", "a passing", "a critical"]],
    [["deploy", "a critical", "a passing", "a passing leaves", "a critical joins"]],
    [["deploy", "a critical", "a critical fails", "a critical joins"]],
  ])("is absent in %j", (steps) => {
    expect(changeAfter(steps)).toBeUndefined();
  });

  it.each(RESTARTS)("is not the agent's own restart: %s, %s", (...restart) => {
    expect(changeAfter([...restart, "a critical"])).toBeUndefined();
  });

  it.each([0, 1_000])("is a tag change %i ms earlier, whose event is delayed", (leadMs) => {
    const model = modelAfter([], mode);
    const members = [web("a", "critical", { version: "2" })];
    if (mode === "live") {
      model.membersListed([web("a", "passing", { version: "2" })], 5_000 - leadMs);
      model.membersListed(members, 5_000);
    }
    model.servicesListed(servicesJson([...members, web("b", "passing")]), 5_000);

    model.happened({ kind: "member-update", atMs: 6_000, names: ["a"], members }, mode !== "live");

    expect(changeBeforeCheck(model)?.entry).toMatchObject({ changes: [{ keys: ["version"] }] });
  });
});

describe("the change before a failed health check", () => {
  it("is found for an instance that the entry's text omits", () => {
    const model = new ClusterModel();
    const list = (state: string, lastState: string) => {
      const tags = Object.fromEntries([1, 2, 3, 4].map((n) => [`service.api${n}`, `80:${state}`]));
      return servicesJson([web("a", lastState, tags)]);
    };
    model.servicesListed(list("passing", "passing"), 0);
    model.happened({ kind: "user", atMs: 1_000, name: "deploy", payload: "" }, false);

    model.servicesListed(list("warning", "critical"), 2_000);

    expect(changeBeforeCheck(model)).toMatchObject({ entry: { name: "deploy" }, service: "web" });
  });

  it("is not a later tag change, even if the event of an earlier one was lost", () => {
    const model = modelAfter([]);
    const members = [web("a", "critical", { version: "2", ticket: "7" })];
    model.membersListed([web("a", "passing", { version: "2" })], 1_000);
    model.servicesListed(servicesJson([...members, web("b", "passing")]), 5_000);

    model.happened({ kind: "member-update", atMs: 60_000, names: ["a"], members }, false);

    expect(changeBeforeCheck(model)).toBeUndefined();
  });
});

describe("the change before a member's failure", () => {
  function changeAfter(steps: readonly string[]) {
    const model = modelAfter([...steps, "a passing fails"]);
    return changeBeforeFailure(model, model.members.get("a"));
  }

  it.each(RESTARTS)("is a later join, but not the agent's own restart: %s, %s", (...restart) => {
    expect(changeAfter(restart)).toBeUndefined();
    expect(changeAfter([...restart, "pause", "b passing joins"])).toMatchObject({ names: ["b"] });
  });

  it("is the first join after a gap, if it comes much later", () => {
    expect(changeAfter(["gap", "pause", "backup", "c passing joins"])).toMatchObject({
      names: ["c"],
    });
  });

  it("is not an older change if the last one has been evicted", () => {
    const model = modelAfter(["c passing joins", "deploy", "a passing fails"]);
    const change = () => changeBeforeFailure(model, model.members.get("a"));
    expect(change()).toMatchObject({ name: "deploy" });

    for (let index = 0; index < TIMELINE_LIMIT; index += 1)
      model.happened({ kind: "user", atMs: 9_000, name: "tick", payload: String(index) }, false);

    expect(change()).toBeUndefined();
  });

  it("is not older than the member's recovery from a partition", () => {
    expect(
      changeAfter(["deploy", "a passing fails", "a passing joins", "a passing heals"]),
    ).toBeUndefined();
  });
});
