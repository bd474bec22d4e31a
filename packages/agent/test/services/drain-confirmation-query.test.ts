import { Catalogue, type ListState } from "@x/services";
import type { Tags } from "@x/services/internal";
import { describe, expect, it } from "vitest";
import { CONFIRM_QUERY } from "../../src/rpc/commands/service-queries.ts";
import {
  type ConfirmResponse,
  confirmResponse,
  type ConfirmRequest,
  encodeConfirmRequest,
  parseConfirmResponse,
} from "../../src/services/drain-confirmation-query.ts";

const WEB = { "service.web": "80:passing" };

/**
 * Returns a consumer's response to a query that asks whether it has seen a drain on `web-1`. In the
 * consumer's catalogue, `web-1` has the tags `tags` (or is absent if they are undefined), and
 * `web-2` has the tags `others`.
 */
function responseOf(
  tags: Tags | undefined,
  target: Omit<ConfirmRequest, "member">,
  { others = WEB as Tags, state = "complete" as ListState } = {},
): ConfirmResponse | undefined {
  const catalogue = new Catalogue();
  const members = Object.entries({ "web-1": tags, "web-2": others }).flatMap(([name, each]) =>
    each === undefined ? [] : { name, status: "alive", tags: each },
  );
  catalogue.update({ members }, 0);
  const query = {
    name: CONFIRM_QUERY,
    payload: encodeConfirmRequest({ member: "web-1", ...target }),
  };
  const response = confirmResponse(query, () => ({ catalogue, state }));
  return response && parseConfirmResponse(response);
}

describe("the response to a drain confirmation query", () => {
  it.each([
    [{ ...WEB, "serf.drain": "" }, {}, true],
    [{ ...WEB, "serf.drain": "" }, { id: "web" }, true],
    [{ ...WEB, "serf.drain.web": "x" }, { service: "WEB" }, true],
    [{ ...WEB, "serf.drain.web": "x" }, {}, false],
    [{ ...WEB, "serf.drain.db": "x" }, { service: "web" }, false],
    [WEB, { id: "web" }, false],
    // In the next two rows, the consumer does not know the instance and the member respectively.
    [WEB, { id: "blue" }, false],
    [undefined, {}, false],
  ])("with tags %j and target %j has showsDrain: %s", (tags, target, showsDrain) => {
    expect(responseOf(tags, target)).toEqual({ hasList: true, showsDrain, emptyServices: [] });
  });

  it("lists services that have no usable instance left", () => {
    const others = { "service.web": "80:critical" };

    expect(responseOf({ ...WEB, "serf.drain": "" }, {}, { others })?.emptyServices).toEqual([
      "web",
    ]);
  });

  it("reports that the consumer's list is unknown", () => {
    expect(responseOf({ "serf.drain": "" }, {}, { state: "unknown" })?.hasList).toBe(false);
  });

  it.each([
    [CONFIRM_QUERY, "{"],
    [CONFIRM_QUERY, "null"],
    [CONFIRM_QUERY, '{"member":1}'],
    [CONFIRM_QUERY, '{"member":"a","service":{}}'],
    ["uptime", '{"member":"a"}'],
  ])("is omitted, without reading the catalogue, for %s %s", (name, text) => {
    const read = (): never => expect.unreachable();

    expect(confirmResponse({ name, payload: Buffer.from(text) }, read)).toBeUndefined();
  });
});
