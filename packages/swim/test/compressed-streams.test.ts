/** Tests the size threshold above which push/pull state is compressed. */
import { describe, expect, it } from "vitest";
import type { StreamId, SwimDelegate } from "@x/swim";
import { MessageType } from "@x/swim/wire";
import {
  asked,
  entries,
  startJoin,
  state,
  stepUntilAnswered,
} from "./harness/push-pull-helpers.ts";
import { CoreHarness } from "./harness/core-harness.ts";

/** Creates a core whose delegate supplies `userStateBytes` of highly compressible user state. */
function coreWith(memberCount: number, userStateBytes: number): CoreHarness {
  const delegate: SwimDelegate = { localState: () => new Uint8Array(userStateBytes) };
  const core = new CoreHarness({ compress: true, delegate });
  // `memberCount` includes the local member.
  core.dialWith(state(entries(memberCount - 1)));
  core.advance(0);
  if (core.swim.memberCount !== memberCount) throw new Error("not all are merged");
  return core;
}

function isCompressed(core: CoreHarness, streamId: StreamId): boolean {
  const written = core.directives.find(
    (directive) => directive.kind === "write-stream" && directive.streamId === streamId,
  );
  if (written?.kind !== "write-stream") throw new Error("nothing was written");
  return written.bytes[0] === MessageType.compress;
}

function responseStream(core: CoreHarness): StreamId {
  const { id } = core.dialWith(state([]));
  stepUntilAnswered(core, id);
  return id;
}

describe("push/pull state", () => {
  it("is uncompressed if 128 bytes per member plus the user state fit in one TCP segment", () => {
    const responses = [
      [1, 1_072],
      [1, 1_073],
      [9, 48],
      [9, 49],
    ].map(([memberCount = 0, userStateBytes = 0]) => {
      const core = coreWith(memberCount, userStateBytes);
      return isCompressed(core, responseStream(core));
    });

    expect(responses).toEqual([false, true, false, true]);
  });

  it("is compressed in a large cluster too", () => {
    const responses = [2_000, 2_001].map((memberCount) => {
      const core = coreWith(memberCount, 0);
      return isCompressed(core, responseStream(core));
    });

    expect(responses).toEqual([true, true]);
  });

  it("has the same compression threshold in a join request", () => {
    const requests = [1_072, 1_073].map((userStateBytes) => {
      const core = coreWith(1, userStateBytes);
      startJoin(core);
      return isCompressed(core, asked(core).streamId);
    });

    expect(requests).toEqual([false, true]);
  });
});
