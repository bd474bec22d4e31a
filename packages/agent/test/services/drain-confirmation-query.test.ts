import type { ListState } from "@x/services";
import { Catalogue, type Tags } from "@x/services/internal";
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

/** The answer of a reader that has heard these tags of `web-1`, and knows a second member. */
function answerOf(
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
  const answer = confirmResponse(query, () => ({ catalogue, state }));
  return answer && parseConfirmResponse(answer);
}

describe("a reader that is asked about a drain", () => {
  it.each([
    [{ ...WEB, "serf.drain": "" }, {}, true],
    [{ ...WEB, "serf.drain": "" }, { id: "web" }, true],
    [{ ...WEB, "serf.drain.web": "x" }, { service: "WEB" }, true],
    [{ ...WEB, "serf.drain.web": "x" }, {}, false],
    [{ ...WEB, "serf.drain.db": "x" }, { service: "web" }, false],
    [WEB, { id: "web" }, false],
    // It has not heard of this instance, or of this member.
    [WEB, { id: "blue" }, false],
    [undefined, {}, false],
  ])("with the tags %j says of %j that it shows it: %s", (tags, target, showsDrain) => {
    expect(answerOf(tags, target)).toEqual({ hasList: true, showsDrain, emptyServices: [] });
  });

  it("names a service that has no usable instance left in its own list", () => {
    const others = { "service.web": "80:critical" };

    expect(answerOf({ ...WEB, "serf.drain": "" }, {}, { others })?.emptyServices).toEqual(["web"]);
  });

  it("says when its list is unknown", () => {
    expect(answerOf({ "serf.drain": "" }, {}, { state: "unknown" })?.hasList).toBe(false);
  });

  it.each([
    [CONFIRM_QUERY, "{"],
    [CONFIRM_QUERY, "null"],
    [CONFIRM_QUERY, '{"member":1}'],
    [CONFIRM_QUERY, '{"member":"a","service":{}}'],
    ["uptime", '{"member":"a"}'],
  ])("neither answers nor begins to read for %s %s", (name, text) => {
    const read = (): never => expect.unreachable();

    expect(confirmResponse({ name, payload: Buffer.from(text) }, read)).toBeUndefined();
  });
});
