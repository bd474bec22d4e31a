import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { freePort, until } from "@x/test-support";
import { afterEach, describe, expect, it } from "vitest";
import {
  SocketTransport,
  type SocketTransportOptions,
} from "../../../src/node/transport/socket-transport.ts";
import { record, type Recorded } from "../harness/transport-recorder.ts";
import { turns } from "../harness/event-loop-turns.ts";

describe("SocketTransport", () => {
  const opened: SocketTransport[] = [];
  const sockets: Socket[] = [];
  const bind = async (options: Partial<SocketTransportOptions> = {}): Promise<SocketTransport> => {
    const transport = await SocketTransport.bind({
      bindAddress: "127.0.0.1",
      bindPort: 0,
      ...options,
    });
    opened.push(transport);
    return transport;
  };
  const recorded = async (
    options: Partial<SocketTransportOptions> = {},
  ): Promise<Recorded & { transport: SocketTransport }> => {
    const transport = await bind(options);
    return { ...record(transport), transport };
  };
  /** Opens a raw TCP client socket, which tests use to act as a misbehaving peer. */
  const dial = async (port: number, host = "127.0.0.1"): Promise<Socket> => {
    const socket = connect({ port, host, allowHalfOpen: true });
    socket.on("error", () => undefined);
    sockets.push(socket);
    await once(socket, "connect");
    return socket;
  };
  /** Connects and waits for the transport to drop the connection, during or after the handshake. */
  const dialUntilClosed = async (port: number): Promise<void> => {
    const socket = connect({ port, host: "127.0.0.1" });
    socket.on("error", () => undefined);
    await new Promise((resolve) => socket.once("close", resolve));
  };
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await Promise.all(opened.splice(0).map((transport) => transport.close()));
  });

  it("gives datagrams and streams the same port when the system chooses it", async () => {
    const transport = await bind();
    const { port } = transport.localEndpoint;

    const probe = createSocket("udp4");
    probe.bind({ port, address: "127.0.0.1", exclusive: true });
    const [error] = await once(probe, "error");
    probe.close();

    expect(port).toBeGreaterThan(0);
    expect(error).toMatchObject({ code: "EADDRINUSE" });
    await expect(dial(port)).resolves.toBeDefined();
  });

  it("rejects with EADDRINUSE if the UDP port is taken, and releases the TCP port", async () => {
    // The port must be free for TCP too. Binding port 0 for UDP would not guarantee that.
    const port = await freePort();
    const taken = createSocket("udp4");
    taken.bind({ port, address: "127.0.0.1" });
    await once(taken, "listening");

    await expect(bind({ bindPort: port })).rejects.toMatchObject({ code: "EADDRINUSE" });
    taken.close();
    const server = createServer();
    server.listen(port, "127.0.0.1");
    await once(server, "listening");
    server.close();
  });

  it("rejects a hostname as the bind address", async () => {
    await expect(bind({ bindAddress: "localhost" })).rejects.toThrow(
      'bindAddress must be an IP address, got "localhost"',
    );
  });

  it("rejects with the signal's reason, and binds nothing", async () => {
    await expect(bind({ signal: AbortSignal.abort("changed my mind") })).rejects.toBe(
      "changed my mind",
    );
  });

  it("sets the requested receive buffer size", async () => {
    const transport = await bind({ receiveBufferBytes: 64 * 1024 });

    expect(transport.receiveBufferBytes).toBeGreaterThanOrEqual(64 * 1024);
  });

  it("treats a receive buffer size of null as the default", async () => {
    const transport = await bind({ receiveBufferBytes: null as never });

    expect(transport.receiveBufferBytes).toBe((await bind({})).receiveBufferBytes);
  });

  it("fails a datagram if the send queue is full", async () => {
    const { transport, heard } = await recorded({ sendQueueLimitBytes: 10 });

    transport.sendDatagram(transport.localEndpoint, new Uint8Array(10));
    transport.sendDatagram(transport.localEndpoint, new Uint8Array(11));
    await until(() => heard.datagrams.length === 1 && heard.datagramFailures.length === 1);

    expect(heard.datagrams[0]?.bytes.length).toBe(10);
    expect(heard.datagramFailures[0]).toMatchObject({
      target: transport.localEndpoint,
      message: expect.stringContaining("send queue is full (10 bytes)"),
    });
  });

  it("enforces the per-source connection limit, not counting closed connections", async () => {
    const { transport, heard } = await recorded({ limits: { inboundStreamPerSourceLimit: 2 } });
    const { port } = transport.localEndpoint;

    await dial(port);
    await dial(port);
    await heard.accepted(1);
    await dialUntilClosed(port);
    await until(() => heard.reports.length === 1);
    expect(heard.reports).toEqual([
      {
        kind: "stream-refused",
        remote: { address: "127.0.0.1", port: expect.any(Number) },
        reason: "inbound-stream-per-source-limit",
      },
    ]);
    transport.resetStream(await heard.accepted(0));
    await dial(port);

    expect(await heard.accepted(2)).toBe(6);
    expect(transport.openStreamCount).toBe(2);
  });

  it("enforces the total inbound connection limit", async () => {
    const { transport, heard } = await recorded({ limits: { inboundStreamLimit: 1 } });

    await dial(transport.localEndpoint.port);
    await heard.accepted();
    await dialUntilClosed(transport.localEndpoint.port);
    await until(() => heard.reports.length === 1);

    expect(heard.reports).toMatchObject([{ reason: "inbound-stream-limit" }]);
    expect(transport.openStreamCount).toBe(1);
  });

  it("resets a stream whose write buffer exceeds the limit", async () => {
    const { transport, heard } = await recorded({ limits: { streamWriteLimitBytes: 1_000_000 } });
    const stuck = await dial(transport.localEndpoint.port);
    stuck.pause();
    const streamId = await heard.accepted();

    // Write repeatedly, because the transport's write buffer only starts to fill once the kernel's
    // socket buffers, which hold several megabytes, are full.
    for (
      let attempt = 0;
      attempt < 200 && heard.kindsOf(streamId).at(-1) !== "failed";
      attempt += 1
    ) {
      transport.writeStream(streamId, new Uint8Array(900_000));
      await turns(1);
    }
    const event = await heard.heard(streamId, "failed");

    expect(event).toMatchObject({ failure: { code: "aborted" } });
    expect(transport.openStreamCount).toBe(0);
  });

  it("limits the total bytes buffered across all streams", async () => {
    const { transport, heard } = await recorded({ limits: { totalWriteLimitBytes: 1_500_000 } });
    for (let index = 0; index < 2; index += 1) (await dial(transport.localEndpoint.port)).pause();
    const ids = [await heard.accepted(0), await heard.accepted(1)];
    const failed = (): number => heard.streamEvents.filter(({ kind }) => kind === "failed").length;

    for (let attempt = 0; attempt < 200 && failed() === 0; attempt += 1) {
      for (const streamId of ids) transport.writeStream(streamId, new Uint8Array(900_000));
      await turns(1);
    }

    expect(failed()).toBeGreaterThan(0);
  });

  it("does not report a failed write after the core has closed the stream", async () => {
    const { transport, heard } = await recorded({ limits: { streamWriteLimitBytes: 10 } });
    await dial(transport.localEndpoint.port);
    const streamId = await heard.accepted();

    transport.writeStream(streamId, new Uint8Array(11));
    transport.closeStream(streamId);
    await turns();

    expect(heard.kindsOf(streamId)).toEqual(["accepted"]);
  });

  it("frees a closed stream even if the other side never closes it", async () => {
    const { transport, heard } = await recorded({ limits: { lingerMs: 10 } });
    await dial(transport.localEndpoint.port);
    const streamId = await heard.accepted();

    transport.closeStream(streamId);
    await until(() => transport.openStreamCount === 0);

    expect(heard.kindsOf(streamId)).toEqual(["accepted"]);
  });

  it("frees a closed stream even if the other side never reads", async () => {
    const { transport, heard } = await recorded({ limits: { flushTimeoutMs: 20 } });
    const stuck = await dial(transport.localEndpoint.port);
    stuck.pause();
    const streamId = await heard.accepted();

    transport.writeStream(streamId, new Uint8Array(30_000_000));
    transport.closeStream(streamId);

    await until(() => transport.openStreamCount === 0);
  });

  it("can still respond after the peer half-closes", async () => {
    const { transport, heard } = await recorded();
    const socket = await dial(transport.localEndpoint.port);
    const streamId = await heard.accepted();

    socket.end("question");
    await heard.heard(streamId, "ended");
    const response = once(socket, "data");
    transport.writeStream(streamId, Buffer.from("answer"));
    transport.closeStream(streamId);

    expect(String((await response)[0])).toBe("answer");
    await until(() => transport.openStreamCount === 0);
  });

  it("fails a connection attempt that exceeds its timeout", async () => {
    const { transport, heard } = await recorded();
    const acceptor = await recorded();

    // Block the event loop until the 1 ms connect timeout has expired. Node runs expired timers
    // before socket I/O, so the timeout fires even though the connection succeeds.
    transport.openStream(1, acceptor.transport.localEndpoint, 1);
    const stallUntilMs = performance.now() + 10;
    while (performance.now() < stallUntilMs);
    const event = await heard.heard(1, "failed");
    await turns();

    expect(event).toMatchObject({ failure: { code: "timed-out" } });
    expect(heard.kindsOf(1)).toEqual(["failed"]);
    expect(transport.openStreamCount).toBe(0);
  });

  it("reports a failed connection attempt with memberlist's wording", async () => {
    const { transport, heard } = await recorded();
    const closed = await bind();
    await closed.close();
    const { port } = closed.localEndpoint;

    transport.openStream(1, closed.localEndpoint, 10_000);

    expect(await heard.heard(1, "failed")).toMatchObject({
      failure: {
        code: "refused",
        message: `dial tcp 127.0.0.1:${port}: connect: connection refused`,
      },
    });
  });

  it("delivers a datagram marked as a redundant copy like any other", async () => {
    const [sender, receiver] = [await recorded(), await recorded()];

    sender.transport.sendDatagram(receiver.transport.localEndpoint, Uint8Array.of(7), true);
    await until(() => receiver.heard.datagrams.length > 0);

    expect(receiver.heard.datagrams.map(({ bytes }) => [...bytes])).toEqual([[7]]);
  });

  it("reports failures for a hostname, port 0, the wrong IP family and an oversized datagram", async () => {
    const { transport, heard } = await recorded();

    transport.openStream(1, { address: "example.invalid", port: 1 }, 10_000);
    transport.openStream(3, { address: "127.0.0.1", port: 0 }, 10_000);
    transport.sendDatagram({ address: "127.0.0.1", port: 0 }, Uint8Array.of(1));
    transport.sendDatagram({ address: "::1", port: 1 }, Uint8Array.of(1));
    transport.sendDatagram({ address: "127.0.0.1", port: 1 }, new Uint8Array(70_000));
    await until(() => heard.datagramFailures.length === 3);

    expect(await heard.heard(1, "failed")).toMatchObject({ failure: { code: "unreachable" } });
    expect(await heard.heard(3, "failed")).toMatchObject({ failure: { code: "unreachable" } });
    expect(heard.datagramFailures.map(({ message }) => message).sort()).toEqual([
      expect.stringContaining("127.0.0.1:0: cannot send to port 0"),
      expect.stringContaining("EMSGSIZE"),
      expect.stringContaining("[::1]:1: no IPv4 path"),
    ]);
  });

  it("lets the event loop continue before it reports a missing route", async () => {
    const { transport, heard } = await recorded();
    const nextIteration = new Promise((resolve) => setImmediate(resolve));

    // The kernel rejects a TCP connection to a multicast address without sending anything.
    transport.openStream(1, { address: "224.0.0.1", port: 1 }, 10_000);
    await nextIteration;

    expect(heard.kindsOf(1)).toEqual([]);
    await heard.heard(1, "failed");
  });

  it("handles IPv4 when bound to :: and reports unmapped addresses", async () => {
    const both = await SocketTransport.bind({ bindAddress: "::", bindPort: 0 }).catch(
      () => undefined,
    );
    if (both === undefined) return; // Skip the test on a machine without IPv6.
    opened.push(both);
    const { heard } = record(both);
    const other = await recorded();
    const { port } = both.localEndpoint;

    both.sendDatagram(other.transport.localEndpoint, Uint8Array.of(1));
    other.transport.sendDatagram({ address: "127.0.0.1", port }, Uint8Array.of(2));
    other.transport.openStream(1, { address: "127.0.0.1", port }, 10_000);
    await until(() => heard.datagrams.length === 1 && other.heard.datagrams.length === 1);
    const streamId = await heard.accepted();

    expect(heard.datagrams[0]?.source).toEqual(other.transport.localEndpoint);
    expect(other.heard.datagrams[0]?.source).toEqual({ address: "127.0.0.1", port });
    expect(heard.streamEvents.find((event) => event.streamId === streamId)).toMatchObject({
      remote: { address: "127.0.0.1" },
    });
  });

  it("receives a burst of 200 datagrams in order and without loss", async () => {
    const [sender, receiver] = [await recorded(), await recorded()];

    for (let index = 0; index < 200; index += 1) {
      sender.transport.sendDatagram(receiver.transport.localEndpoint, Uint8Array.of(index));
    }
    await until(() => receiver.heard.datagrams.length === 200);

    expect(receiver.heard.datagrams.map(({ bytes }) => bytes[0])).toEqual(
      Array.from({ length: 200 }, (_, index) => index),
    );
  });

  it("flushes what was written before it closes", async () => {
    const { transport, heard } = await recorded();
    const socket = await dial(transport.localEndpoint.port);
    const streamId = await heard.accepted();
    let receivedBytes = 0;
    socket.on("data", (chunk: Buffer) => (receivedBytes += chunk.length));
    socket.on("end", () => socket.end());

    transport.writeStream(streamId, new Uint8Array(5_000_000));
    transport.closeStream(streamId);
    await transport.close();

    await until(() => receivedBytes === 5_000_000);
  });
});
