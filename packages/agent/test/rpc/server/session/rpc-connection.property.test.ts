import { encode } from "@msgpack/msgpack";
import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { commandCodecs } from "../../../../src/rpc/commands/command.ts";
import { PublishedEvent } from "../../../../src/rpc/server/streams/event-stream.ts";
import { ConnectionHarness } from "../../../support/connection-harness.ts";
import { encodedValue } from "../../../support/msgpack-arbitraries.ts";
import { queryEvent } from "../../../support/scripted-backend.ts";

const commandName = fc.oneof(
  fc.constantFrom(...Object.keys(commandCodecs)),
  fc.string({ maxLength: 12 }),
);
const plausibleBody = fc.record(
  {
    Version: fc.integer(),
    AuthKey: fc.string(),
    Name: fc.string(),
    Payload: fc.oneof(fc.uint8Array(), fc.string(), fc.constant(null)),
    Stop: fc.nat({ max: 5 }),
    Type: fc.constantFrom("*", "user", "query", "", "x"),
    LogLevel: fc.constantFrom("info", "loud"),
    ID: fc.nat({ max: 5 }),
    Timeout: fc.integer(),
  },
  { requiredKeys: [] },
);

/** Generates client input: valid requests, malformed requests, other values and random bytes. */
const segment = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(commandName, fc.nat({ max: 5 }), plausibleBody).map(toRequest) },
  { weight: 1, arbitrary: encodedValue },
  { weight: 1, arbitrary: fc.uint8Array({ maxLength: 40 }) },
);

function toRequest([Command, Seq, body]: [string, number, object]): Uint8Array {
  return Buffer.concat([encode({ Command, Seq }), encode(body)]);
}

describe("RpcConnection properties", () => {
  it("never throws, sends nothing after closing, and stays within its limits, for any input", async () => {
    const limits = { inFlightLimit: 3, streamLimit: 3, queryLimit: 3, recordLimit: 4 };
    const sessions = fc.record({
      authKey: fc.constantFrom("", "key"),
      segments: fc.array(fc.tuple(segment, fc.boolean()), { maxLength: 30 }),
    });
    await fc.assert(
      fc.property(sessions, ({ authKey, segments }) => {
        const bench = new ConnectionHarness({ authKey, limits }).shake();
        let inFlight = 0;
        let isClosed = false;
        for (const [bytes, shouldReply] of segments) {
          bench.sendBytes(bytes);
          for (const directive of bench.takeDirectives()) {
            expect(isClosed).toBe(false);
            if (directive.kind === "close") isClosed = true;
            if (!("seq" in directive)) continue;
            inFlight += 1;
            expect(inFlight).toBeLessThanOrEqual(limits.inFlightLimit);
            if (!shouldReply) continue;
            bench.connection.reply(directive.seq, "");
            inFlight -= 1;
          }
          bench.connection.publishEvent(new PublishedEvent(queryEvent("q"), bench.nowMs));
          bench.connection.publishLog("t [INFO] line");
          const values = bench.takeValues();
          expect(values.length).toBeLessThan(200);
          bench.passMs(10);
        }
        bench.connection.handleEnd();
      }),
      { numRuns: runCount(300) },
    );
  });

  it("sends the same responses however the input is segmented", async () => {
    const sessions = fc.array(segment, { maxLength: 10 }).chain((segments) => {
      const bytes = new Uint8Array(Buffer.concat(segments));
      const cuts = fc.array(fc.nat({ max: bytes.length }), { maxLength: 10 });
      return fc.record({ bytes: fc.constant(bytes), cuts });
    });
    await fc.assert(
      fc.property(sessions, ({ bytes, cuts }) => {
        const borders = [0, ...cuts.toSorted((left, right) => left - right), bytes.length];
        const segments = borders.slice(1).map((end, index) => bytes.subarray(borders[index], end));
        expect(transcript(segments)).toEqual(transcript([bytes]));
      }),
      { numRuns: runCount(200) },
    );
  });
});

function transcript(segments: readonly Uint8Array[]): unknown[] {
  const bench = new ConnectionHarness().shake();
  const output: unknown[] = [];
  for (const bytes of segments) {
    bench.sendBytes(bytes);
    for (let isBusy = true; isBusy;) {
      const directives = bench.takeDirectives();
      isBusy = directives.length > 0;
      for (const directive of directives) {
        if ("seq" in directive) bench.connection.reply(directive.seq, "");
      }
      bench.connection.advance(bench.nowMs);
    }
    output.push(...bench.takeValues());
  }
  return output;
}
