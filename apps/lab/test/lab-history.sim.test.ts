import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../dashboard/src/model/cluster-model.ts";
import { LabCluster } from "../src/lab-cluster.ts";
import { LabHistory } from "../src/lab-history.ts";

function startLab() {
  const model = new ClusterModel();
  let history: LabHistory | undefined;
  const lab = new LabCluster({ memberCount: 6, seed: 1 }, 0, (activity) => {
    if (activity.kind === "started") history = new LabHistory(activity.self, activity.atMs);
    else history?.record(activity);
  });
  const entriesAfter = (ms: number) => {
    lab.advance(ms);
    history?.deliver(model);
    return model.timeline.entries;
  };
  return { lab, entriesAfter };
}

const START = [{ kind: "started" }, { kind: "first-seen", names: { length: 5 } }];

describe("the lab's history", () => {
  it("begins anew, without invented changes, whenever the observed member starts", () => {
    const { lab, entriesAfter } = startLab();
    expect(entriesAfter(5_000)).toMatchObject(START);

    lab.kill([lab.watched]);
    lab.advance(20_000);
    lab.revive([lab.watched]);

    expect(entriesAfter(5_000)).toMatchObject(START);
    expect(entriesAfter(0)[0]?.atMs).toBe(25_000);
  });

  it("says from when to when the observed member was paused", () => {
    const { lab, entriesAfter } = startLab();
    lab.advance(5_000);

    lab.pause([lab.watched]);
    lab.advance(23_000);
    lab.resume([lab.watched]);

    expect(entriesAfter(5_000)[2]).toMatchObject({ kind: "paused", fromMs: 5_000, atMs: 28_000 });
  });
});
