import { describe, expect, it } from "vitest";
import { ClusterModel } from "../../src/model/cluster-model.ts";
import { asCommand } from "../../src/model/member-export.ts";
import { ec2Names, record } from "../support/member-records.ts";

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

  it("splits names over several commands, but not over too many", () => {
    const large = new ClusterModel();
    large.membersListed(
      ec2Names(1_000).map((name) => record(name)),
      0,
    );
    const selected = large.memberList.slice(0, 300);

    const commands = asCommand(selected, 1_000)?.split(" &&\n") ?? [];

    const filters = commands.map((each) => /^serf members -name='(.*)'$/.exec(each)?.[1] ?? "");
    const listed = filters.flatMap((filter) => {
      const expression = new RegExp(`^${filter}$`);
      return large.memberList.filter(({ name }) => expression.test(name));
    });
    expect(listed).toEqual(selected);
    expect(Math.max(...filters.map(({ length }) => length))).toBeLessThanOrEqual(4_096);
    expect(asCommand(large.memberList.slice(1), 1_000)).toBeUndefined();
  });

  it("omits the filter when all members are selected", () => {
    expect(asCommand(model.memberList, 4)).toBe("serf members");
  });
});
