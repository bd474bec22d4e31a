import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { asCommand } from "../../src/model/member-export.ts";
import { record } from "../support/member-records.ts";

describe("asCommand", () => {
  const model = new ClusterModel();
  const names = ["web-1", "db.2", "'; reboot; '", "😀"];
  model.membersListed(
    names.map((name) => record(name)),
    0,
  );

  it("filters by name and escapes shell metacharacters", () => {
    expect(asCommand(model.memberList, 9)).toBe(
      String.raw`serf members -name='(\x{27}\x{3b}\x{20}reboot\x{3b}\x{20}\x{27}|\x{1f600}|db\.2|web-1)'`,
    );
  });

  it("omits the filter when all members are selected", () => {
    expect(asCommand(model.memberList, 4)).toBe("serf members");
  });
});
