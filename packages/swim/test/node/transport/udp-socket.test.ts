import { Socket } from "node:dgram";
import { describe, expect, it, vi } from "vitest";
import { requestBufferSize, UdpSocket } from "../../../src/node/transport/udp-socket.ts";

describe("UdpSocket", () => {
  it("requests a send buffer with room for the datagrams that wait for ARP", async () => {
    using setSize = vi.spyOn(Socket.prototype, "setSendBufferSize");

    const socket = await UdpSocket.bind({ bindAddress: "127.0.0.1", bindPort: 0 });
    await socket.close();

    expect(setSize).toHaveBeenCalledWith(2_097_152);
    expect(setSize).toHaveReturned();
  });
});

describe("requestBufferSize", () => {
  it("halves the requested size until the system accepts it (behaviour specification §14)", () => {
    const requestedSizes: number[] = [];
    requestBufferSize(2_097_152, (bytes) => {
      requestedSizes.push(bytes);
      if (bytes > 600_000) throw new Error("ENOBUFS");
    });

    expect(requestedSizes).toEqual([2_097_152, 1_048_576, 524_288]);
  });

  it("stops at 4 KiB and keeps the current size", () => {
    const requestedSizes: number[] = [];
    requestBufferSize(16_384, (bytes) => {
      requestedSizes.push(bytes);
      throw new Error("ENOBUFS");
    });

    expect(requestedSizes).toEqual([16_384, 8_192, 4_096]);
  });
});
