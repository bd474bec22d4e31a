import { inspect } from "node:util";
import { readSaved } from "@x/services";
import { expect, it } from "vitest";
import { TestMember } from "../support/test-member.ts";

it("rejects a damaged file without quoting its content", async () => {
  const error = await Promise.resolve('{"Authorization": s3cret}').then(readSaved).catch(inspect);

  expect(error).toContain("it is not valid JSON");
  expect(error).not.toContain("s3cret");
});

it("starts drained if the tags have grown too large for the saved drain of an instance", () => {
  const services = [{ name: "web", port: 80 }];
  const grown = { services, tags: { a: "x".repeat(430) } };
  const member = new TestMember({ services });
  member.apply({ kind: "drain", id: "web" });

  member.restart(undefined, grown);

  expect(new TestMember(grown).states).toBe("web passing");
  expect(member.state.tags).toMatchObject({ "serf.drain": "" });
});

it("restores the drain of an instance beside a configured drain tag that fills the tags", () => {
  const tags = { "serf.drain.web": "x".repeat(455) };
  const member = new TestMember({ services: [{ name: "web", id: "blue" }], tags });
  member.apply({ kind: "drain", id: "blue" });

  member.restart();

  expect(member.state.drains).toMatchObject([{ service: "web" }, { id: "blue" }]);
});

it("reads the registrations that 0.6.0 kept in more_registered, in their order", () => {
  const text = JSON.stringify({
    version: 1,
    registered: [{ name: "web" }, { name: "db" }],
    more_registered: [{ position: 1, entry: { name: "api.v2" } }],
    drains: [],
    reports: [],
  });

  expect(readSaved(text).registered).toEqual([{ name: "web" }, { name: "api.v2" }, { name: "db" }]);
});
