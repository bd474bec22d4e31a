import { drainTagName } from "@x/services/internal";
import { h } from "preact";
import { render } from "preact-render-to-string";
import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import type { SourceMember } from "../../src/source/cluster-source.ts";
import { HttpSource } from "../../src/source/http/http-source.ts";
import { MemberServices } from "../../src/view/member-services.tsx";
import { fakeSessionStorage } from "../support/fake-session-storage.ts";
import { record } from "../support/member-records.ts";

/** Renders the drain controls of a drained local member. */
function textOf(
  others: readonly SourceMember[],
  hasReachedNoPeer = false,
  stats: Record<string, string> = { drain_survives_restart: "true" },
): string {
  const model = new ClusterModel();
  const own = record("own", { tags: { [drainTagName()]: "maintenance" } });
  model.statsRead({ agent: { name: "own", ...stats } }, 0);
  model.membersListed([own, ...others], 0);
  model.statusRead({ ...model.status, hasReachedNoPeer });
  const member = { ...own, coordinate: undefined, rttMs: undefined };
  const source = new HttpSource(new URL("http://127.0.0.1/"), fakeSessionStorage());
  return render(h(MemberServices, { member, model, source, nowMs: 0 })).replaceAll(/<[^>]+>/g, "");
}

describe("the warning of a drain", () => {
  it("lists the members that are failed, suspected or missing", () => {
    const conditions = ["alive", "left", "failed", "suspect", "missing"] as const;

    expect(
      textOf(conditions.map((condition, index) => record(`m${index}`, { condition }))),
    ).toContain(
      "cannot reach m2 (failed), m3 (suspected), m4 (missing), so this drain may not have propagated",
    );
  });

  it("tells an agent that expects peers from one that knows none", () => {
    expect(textOf([], true).match(/Warning: [^,.]*/g)).toEqual([
      "Warning: the agent cannot reach the cluster that it is configured to join",
    ]);
    expect(textOf([])).toContain("the agent knows no other member");
    expect(textOf([record("other")])).not.toContain("Warning");
  });

  it("says that a reload ends the drain of a HashiCorp Serf member", () => {
    expect(textOf([record("other")], false, {})).toContain("lost if this agent is reloaded");
  });
});
