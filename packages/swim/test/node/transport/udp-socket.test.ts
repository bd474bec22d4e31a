import { describe, expect, it } from "vitest";
import { enlargeReceiveBuffer } from "../../../src/node/transport/udp-socket.ts";

describe("enlargeReceiveBuffer", () => {
  it("halves the requested size until the system accepts it (§14)", () => {
    const requestedSizes: number[] = [];
    enlargeReceiveBuffer(
      {
        setRecvBufferSize: (bytes) => {
          requestedSizes.push(bytes);
          if (bytes > 600_000) throw new Error("ENOBUFS");
        },
      },
      2_097_152,
    );

    expect(requestedSizes).toEqual([2_097_152, 1_048_576, 524_288]);
  });

  it("stops at 4 KiB and keeps the current size", () => {
    const requestedSizes: number[] = [];
    enlargeReceiveBuffer(
      {
        setRecvBufferSize: (bytes) => {
          requestedSizes.push(bytes);
          throw new Error("ENOBUFS");
        },
      },
      16_384,
    );

    expect(requestedSizes).toEqual([16_384, 8_192, 4_096]);
  });
});
