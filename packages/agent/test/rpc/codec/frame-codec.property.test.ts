import { WireError } from "@x/swim/wire";
import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FrameSplitter, requestLimits } from "../../../src/rpc/codec/frame-codec.ts";
import { encodedValue, inSegments } from "../../support/msgpack-arbitraries.ts";

function splitAll(segments: readonly Uint8Array[]): Uint8Array[] {
  const splitter = new FrameSplitter(requestLimits);
  const values: Uint8Array[] = [];
  for (const segment of segments) {
    splitter.push(segment);
    for (let value = splitter.next(); value !== undefined; value = splitter.next()) {
      values.push(value.slice());
    }
  }
  return values;
}

/**
 * Returns the values that `FrameSplitter` finds in the segments, or the code of its `WireError`.
 */
function outcomeOf(segments: readonly Uint8Array[]): unknown {
  try {
    return splitAll(segments);
  } catch (error) {
    if (error instanceof WireError) return error.code;
    throw error;
  }
}

describe("FrameSplitter properties", () => {
  it("returns the original values for any segmentation", async () => {
    const stream = fc.array(encodedValue, { maxLength: 6 }).chain((values) => {
      const bytes = new Uint8Array(Buffer.concat(values));
      return fc.record({ values: fc.constant(values), segments: inSegments(bytes) });
    });
    await fc.assert(
      fc.property(stream, ({ values, segments }) => {
        expect(splitAll(segments)).toEqual(values.map((value) => new Uint8Array(value)));
      }),
    );
  });

  it("splits arbitrary bytes or throws WireError, regardless of segmentation", async () => {
    const garbage = fc
      .uint8Array({ maxLength: 200 })
      .chain((bytes) => fc.record({ bytes: fc.constant(bytes), segments: inSegments(bytes) }));
    const hugeMap = Uint8Array.of(0xdf, 0, 8, 0, 0);
    const twoErrors = {
      bytes: Uint8Array.of(...hugeMap, 0xc1),
      segments: [hugeMap, Uint8Array.of(0xc1)],
    };
    await fc.assert(
      fc.property(garbage, ({ bytes, segments }) => {
        // A value that is too large is rejected before a later segment shows a second error.
        const isRejectedEarly = segments.some(
          (_, count) => outcomeOf([Buffer.concat(segments.slice(0, count))]) === "too-large",
        );

        expect(outcomeOf(segments)).toEqual(isRejectedEarly ? "too-large" : outcomeOf([bytes]));
      }),
      { numRuns: runCount(500), examples: [[twoErrors]] },
    );
  });

  it("never buffers more than the size limit plus one segment", async () => {
    const limits = { valueBytesLimit: 64 };
    const segments = fc.array(fc.uint8Array({ maxLength: 100 }), { maxLength: 20 });
    await fc.assert(
      fc.property(segments, (all) => {
        const splitter = new FrameSplitter(limits);
        try {
          for (const segment of all) {
            splitter.push(segment);
            while (splitter.next() !== undefined);
            expect(splitter.bufferedBytes).toBeLessThanOrEqual(limits.valueBytesLimit);
          }
        } catch (error) {
          if (!(error instanceof WireError)) throw error;
        }
      }),
    );
  });
});
