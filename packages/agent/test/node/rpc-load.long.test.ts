/**
 * Publishes 10,000 events to 200 streaming clients, half of which never read, while another client
 * keeps sending requests.
 *
 * For each stalled client, the server holds a socket buffer, up to 64 KiB of frames plus one more
 * frame, and 512 references to shared events. That adds up to about 7 MiB for 100 clients. The test
 * allows 16 MiB more than the idle server uses.
 */
import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { PendingQueries } from "../../src/rpc/server/streams/pending-queries.ts";
import { PublishedEvent } from "../../src/rpc/server/streams/event-stream.ts";
import { startRpcServer } from "../../src/rpc/server/session/rpc-server.ts";
import { RawRpcClient } from "../support/raw-rpc-client.ts";
import { ScriptedBackend, member, userEvent } from "../support/scripted-backend.ts";

const CLIENT_COUNT = 200;
const READER_COUNT = CLIENT_COUNT / 2;
const EVENT_COUNT = 10_000;
const MEMORY_BOUND_BYTES = 16 * 1024 * 1024;
/** The encoded size of a response header that has no error and a sequence number below 128. */
const HEADER_BYTES = 13;

/**
 * The script that runs the clients. It runs in a child process, so that the clients' memory is not
 * counted as the server's.
 */
const clientProgram = new URL("../support/rpc-load-clients.mjs", import.meta.url);

interface ClientReport {
  readonly granted: number;
  readonly readBytes: number;
}

async function requestReport(child: ChildProcess, message: string): Promise<ClientReport> {
  const report = new Promise<ClientReport>((resolve) => child.once("message", resolve));
  child.send(message);
  return report;
}

/** Polls the child process until the clients' progress report satisfies `isReached`. */
async function clientsReach(
  child: ChildProcess,
  isReached: (report: ClientReport) => boolean,
): Promise<void> {
  const deadlineMs = performance.now() + 50_000;
  for (;;) {
    const report = await requestReport(child, "report");
    if (isReached(report)) return;
    if (performance.now() > deadlineMs) throw new Error(`stuck at ${JSON.stringify(report)}`);
    await setImmediate();
  }
}

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** Measures the heap and buffers in use, excluding the kernel's socket buffers. */
async function retainedBytes(): Promise<number> {
  // Collect several times, because a buffer's memory is released only some time after the buffer
  // has been garbage-collected.
  for (let round = 0; round < 3; round += 1) {
    collectGarbage();
    await setImmediate();
  }
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

it("bounds its memory and stays responsive while half of its clients never read", async () => {
  const backend = new ScriptedBackend();
  backend.memberList = [member("a")];
  await using server = await startRpcServer({ host: "127.0.0.1", port: 0, backend });
  const child = fork(clientProgram, [String(server.address.port), String(CLIENT_COUNT)]);
  const requester = await RawRpcClient.open(server.address.port);
  const event = userEvent("load", { payload: new Uint8Array(512) });
  const body = new PublishedEvent(event, 0).encode(new PendingQueries(1), 0);
  try {
    await clientsReach(child, ({ granted }) => granted === CLIENT_COUNT);
    const idleBytes = await retainedBytes();
    let peakBytes = 0;
    let peakResidentBytes = 0;
    let maxLatencyMs = 0;
    for (let sentCount = 0; sentCount < EVENT_COUNT;) {
      for (let index = 0; index < 100; index += 1) backend.emit(event);
      sentCount += 100;
      const sentAtMs = performance.now();
      requester.send({ Command: "members", Seq: 1 });
      await requester.receive(1 + 2 * (sentCount / 100));
      maxLatencyMs = Math.max(maxLatencyMs, performance.now() - sentAtMs);
      if (sentCount % 1000 === 0) {
        peakBytes = Math.max(peakBytes, (await retainedBytes()) - idleBytes);
        peakResidentBytes = Math.max(peakResidentBytes, process.memoryUsage.rss());
      }
      // Publish at the pace of the active readers, so that only stalled clients lose events.
      const readerBytes = 2 * HEADER_BYTES + sentCount * (HEADER_BYTES + body.length);
      await clientsReach(child, ({ readBytes }) => readBytes === READER_COUNT * readerBytes);
    }
    await requestReport(child, "stop");
    const allBytes = 3 * HEADER_BYTES + EVENT_COUNT * (HEADER_BYTES + body.length);
    await clientsReach(child, ({ readBytes }) => readBytes === READER_COUNT * allBytes);

    console.info(
      `retains ${(peakBytes / 2 ** 20).toFixed(1)} MiB over rest, ` +
        `resident ${(peakResidentBytes / 2 ** 20).toFixed(0)} MiB, ` +
        `longest answer ${maxLatencyMs.toFixed(1)} ms, ` +
        `${server.counters.droppedRecordCount} records dropped`,
    );
    expect(peakBytes).toBeLessThan(MEMORY_BOUND_BYTES);
    expect(server.counters.droppedRecordCount).toBeGreaterThan(READER_COUNT);
    const warnings = backend.logged.filter((line) => line.includes("Dropping event"));
    expect(warnings).toHaveLength(READER_COUNT);
  } finally {
    requester.end();
    child.kill("SIGKILL");
  }
});
