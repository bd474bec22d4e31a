import { WireError } from "@x/swim/wire";
import { runCount } from "@x/test-support";
import fc from "fast-check";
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
  it("returns the original values for any segmentation", () => {
    const stream = fc.array(encodedValue, { maxLength: 6 }).chain((values) => {
      const bytes = new Uint8Array(Buffer.concat(values));
      return fc.record({ values: fc.constant(values), segments: inSegments(bytes) });
    });
    fc.assert(
      fc.property(stream, ({ values, segments }) => {
        expect(splitAll(segments)).toEqual(values.map((value) => new Uint8Array(value)));
      }),
    );
  });

  it("splits arbitrary bytes or throws WireError, regardless of segmentation", () => {
    const garbage = fc
      .uint8Array({ maxLength: 200 })
      .chain((bytes) => fc.record({ bytes: fc.constant(bytes), segments: inSegments(bytes) }));
    fc.assert(
      fc.property(garbage, ({ bytes, segments }) => {
        expect(outcomeOf(segments)).toEqual(outcomeOf([bytes]));
      }),
      { numRuns: runCount(500) },
    );
  });

  it("never buffers more than the size limit plus one segment", () => {
    const limits = { valueBytesLimit: 64 };
    const segments = fc.array(fc.uint8Array({ maxLength: 100 }), { maxLength: 20 });
    fc.assert(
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
