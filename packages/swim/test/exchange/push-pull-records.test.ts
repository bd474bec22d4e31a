/** Tests which member records a push/pull contains. */
import { describe, expect, it } from "vitest";
import { resolveSwimOptions, type MemberState } from "@x/swim";
import { createContext, type CoreContext } from "../../src/core-context.ts";
import { recordsToSend } from "../../src/exchange/push-pull-records.ts";
import { aliveOf, endpoint, entryOf } from "../harness/core-harness.ts";

/** Creates a core context with an empty member table. */
function contextOf(name: string): CoreContext {
  const environment = { random: (): number => 0, fillRandom: (): void => {} };
  const options = resolveSwimOptions({ name, advertiseEndpoint: endpoint(1) });
  return createContext(options, environment, {});
}

function add({ table }: CoreContext, name: string, state: MemberState, metaBytes = 0): void {
  const row = table.add(name, aliveOf(name, 5, { meta: new Uint8Array(metaBytes) }));
  table.setIncarnation(row, 7);
  table.setState(row, state, 0);
}

const STATES = ["alive", "suspect", "dead", "left"] as const;

/** One expected record per member state, in the order of `STATES`. */
const ENTRIES = STATES.map((name, state) => entryOf(name, 5, { incarnation: 7, state }));

describe("recordsToSend", () => {
  it("returns every member's record in table order", () => {
    const context = contextOf("alive");
    for (const state of STATES) add(context, state, state);

    expect(recordsToSend(context, "everybody")).toEqual(ENTRIES);
  });

  it("returns only the local record for 'self', or nothing if the table is empty", () => {
    const context = contextOf("suspect");
    expect(recordsToSend(context, "self")).toEqual([]);

    for (const state of STATES) add(context, state, state);

    expect(recordsToSend(context, "self")).toEqual([ENTRIES[1]]);
  });
});
