import { expect, it } from "vitest";
import { LabCluster } from "../src/lab-cluster.ts";

it("keeps an earlier partition when other members are partitioned", () => {
  const lab = new LabCluster({ memberCount: 6, seed: 1 }, 0, () => {});
  const aliveAfter = (change: () => void): readonly string[] => {
    change();
    lab.advance(60_000);
    return (lab.core?.members() ?? []).flatMap(({ name, status }) =>
      status === "alive" ? name : [],
    );
  };
  const everyone = aliveAfter(() => {});

  expect(aliveAfter(() => lab.cut(["web-2"]))).not.toContain("web-2");
  expect(aliveAfter(() => lab.cut([]))).not.toContain("web-2");
  expect(aliveAfter(() => lab.cut([lab.watched]))).toEqual([lab.watched]);
  expect(aliveAfter(() => lab.reconnect(lab.cutOff)).toSorted()).toEqual(everyone.toSorted());
});
