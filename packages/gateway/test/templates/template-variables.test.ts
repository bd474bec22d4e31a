import { Catalogue } from "@x/services";
import { portTagCatalogue } from "@x/services/internal";
import * as fc from "fast-check";
import { Liquid } from "liquidjs";
import { afterEach, expect, it, vi } from "vitest";
import type { ClusterMember } from "../../src/agent/cluster-agent.ts";
import { MissingFields } from "../../src/templates/missing-fields.ts";
import {
  asAlive,
  asLeft,
  asUndrained,
  hasLastResortMember,
  type RenderInput,
  renderInputOf,
  withMembersReplaced,
  withoutOwners,
} from "../../src/templates/render-input.ts";
import { templateScope } from "../../src/templates/template-variables.ts";
import { Template } from "../../src/templates/template.ts";
import { cutOffCatalogue, member } from "../support/members.ts";

afterEach(() => void vi.restoreAllMocks());

it("reads only the members of the services that a template uses", () => {
  const catalogue = portTagCatalogue(
    ["web", "db", "cache"].map((role) =>
      member(`${role}-1`, { role, "service.node": "9100:passing" }),
    ),
  );
  const instancesOn = vi.spyOn(catalogue, "instancesOn");

  const { text } = new Template("{{ services.web | map: 'name' }}", "t").render(catalogue);

  expect([text, new Set(instancesOn.mock.calls.flat())]).toEqual(["web-1", new Set(["web-1"])]);
});

it.each([
  ["{% if members.last == self %}same{% endif %}", "same"],
  ["{% if services.web.first.tags == services.db.first.tags %}same{% endif %}", "same"],
  ["{{ services.web | concat: services.WEB | uniq | size }}", "1"],
  ["{{ services[self.tags.role].size }} {{ services[self.name] | default: 'nil' }}", "1 nil"],
  ["{{ services.web | where_exp: 's', 'members.size == 2' | size }}", "1"],
  [
    "{% if services == empty %}none{% else %}{{ services | json | slice: 0, 8 }}{% endif %}",
    '{"cache"',
  ],
])("treats lazy variables as plain values in %s", (source, text) => {
  const catalogue = cutOffCatalogue([
    member("a", { role: "cache" }),
    member("own", { role: "db", "service.web": "80:passing" }),
  ]);

  expect(new Template(source, "t").render(catalogue).text).toBe(text);
});

it("does not count building the variables towards the render timeout", () => {
  const members = [member("a", { role: "web" })];
  const catalogue = portTagCatalogue(members);
  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  vi.spyOn(catalogue, "members").mockImplementation(() => {
    nowMs += 60_000;
    return members;
  });

  expect(new Template("{{ members.size }} {{ services.size }}.", "t").render(catalogue).text).toBe(
    "1 1.",
  );
});

it("gives the same variables through the catalogue's indexes as by scanning all members", async () => {
  const engine = new Liquid({ ownPropertyOnly: true });
  const parsed = engine.parse(
    "{{ services.Web | json }}{{ self | json }}{{ services | json }}{{ members | json }}",
  );
  const shown = (input: RenderInput): unknown => [
    hasLastResortMember(input),
    engine.renderSync(
      parsed,
      templateScope(input, {
        spellings: new Set(["Web"]),
        missing: new MissingFields(),
        untimed: (build) => build(),
      }),
    ),
  ];
  const names = fc.constantFrom("own", "a", "B", "c d");
  const members = fc
    .tuple(
      names,
      fc.dictionary(
        fc.constantFrom("service.web", "service.WEB", "service.db", "service.7", "serf.drain"),
        fc.constantFrom("80:passing", "80:critical"),
      ),
      fc.constantFrom("alive", "failed", "left"),
    )
    .map(([name, tags, status]) => member(name, tags, { status }));
  await fc.assert(
    fc.property(
      fc.array(members),
      names,
      fc.constantFrom(asAlive, asLeft, asUndrained),
      (list, omitted, vary) => {
        const catalogue = new Catalogue<ClusterMember>();
        catalogue.update({ self: "own", members: list }, 0);
        const input = withMembersReplaced(
          withoutOwners(renderInputOf(catalogue), [{ member: omitted }]),
          vary,
        );

        expect(shown(input)).toEqual(shown({ ...input, members: () => input.members() }));
      },
    ),
  );
});
