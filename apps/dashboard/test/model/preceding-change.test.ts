import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { changeBeforeCheck } from "../../src/model/preceding-change.ts";
import { record, servicesJson } from "../support/member-records.ts";

describe.each(["live", "replayed"])("the change before a failed health check, %s", (mode) => {
  /** Plays one step every two seconds: a member's new state, a gap, or the name of a user event. */
  function changeAfter(steps: readonly string[]) {
    const isPast = mode === "replayed";
    const model = new ClusterModel();
    const web = (name: string, state: string) =>
      record(name, { tags: { "service.web": `80:${state}` } });
    const members = new Map(["a", "b"].map((name) => [name, web(name, "passing")]));
    const list = (atMs: number) => model.servicesListed(servicesJson([...members.values()]), atMs);
    model.membersListed([...members.values()], 0);
    if (!isPast) list(0);
    for (const [index, step] of steps.entries()) {
      const atMs = index * 2_000;
      const [name = "", state] = step.split(" ");
      if (state !== undefined) {
        const member = web(name, state);
        members.set(name, member);
        model.happened({ kind: "member-update", atMs, names: [name], members: [member] }, isPast);
      } else if (name === "gap") model.happened({ kind: "gap", atMs, count: 0 }, isPast);
      else model.happened({ kind: "user", atMs, name, payload: "" }, isPast);
      if (!isPast || index === steps.length - 1) list(atMs);
    }
    return changeBeforeCheck(model.timeline, model.services.all);
  }

  it.each([
    [["deploy", "a critical"], 2_000],
    [["deploy", "a critical", "rollback", "b critical"], 2_000],
    [["deploy", "a critical", "a passing", "b critical"], 6_000],
    [["backup", "a critical", "a passing", "deploy", "a critical"], 8_000],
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
  ])("is absent in %j", (steps) => {
    expect(changeAfter(steps)).toBeUndefined();
  });
});
