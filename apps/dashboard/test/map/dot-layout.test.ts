import { describe, expect, it } from "vitest";
import { DotLayout } from "../../src/map/dot-layout.ts";
import { groupsOf } from "../../src/map/dot-groups.ts";
import type { Place } from "../../src/map/latency-plane.ts";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { record } from "../support/member-records.ts";

const CENTRES = [
  { dc: "paris", x: 0, y: 0 },
  { dc: "tokyo", x: 230, y: 0 },
  { dc: "dublin", x: 89, y: 0 },
] as const;
const PHONE = { width: 350, height: 280 };

/** Builds a layout of 2,000 members in three data centres. */
function crowdedField(): DotLayout {
  const model = new ClusterModel();
  const dcOf = (index: number): string => CENTRES[index % 3]?.dc ?? "";
  const members = Array.from({ length: 2_000 }, (_, index) =>
    record(`m${index}`, { tags: { dc: dcOf(index) } }),
  );
  model.membersListed(members, 0);
  const field = new DotLayout();
  field.update(model.members, 0);
  return field;
}

const placeOf = (name: string): Place => CENTRES[Number(name.slice(1)) % 3] ?? CENTRES[0];

describe("DotLayout", () => {
  it("keeps data centres with hundreds of dots apart on a phone", () => {
    const field = crowdedField();
    field.arrange(placeOf, 1, PHONE, 10);
    const groups = groupsOf([...field.dots.values()], 10);

    expect(groups.map(({ tag }) => tag).toSorted()).toEqual(["dc=dublin", "dc=paris", "dc=tokyo"]);
    const areas = groups.map(({ area }) => area).toSorted((one, other) => one.left - other.left);
    expect(areas[1]?.left).toBeGreaterThan(areas[0]?.right ?? NaN);
    expect(areas[2]?.left).toBeGreaterThan(areas[1]?.right ?? NaN);
  });

  it("does not shrink the dots for groups that would overlap at any size", () => {
    const field = crowdedField();
    const near = (name: string): Place => ({ ...placeOf(name), x: placeOf(name).x / 6 });
    field.arrange(near, 1, PHONE, 10);
    const alone = field.radius;
    field.arrange(() => ({ x: 0, y: 0 }), 1, PHONE, 10);

    expect(alone).toBe(field.radius);
  });
});
