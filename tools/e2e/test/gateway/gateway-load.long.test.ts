/**
 * Load test: one agent serves 10,000 requests and 200 event streams, half of which stall. Every
 * dropped event must be reported as a gap, memory must stay bounded, and no member may fail.
 */
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { freePort, until } from "@x/test-support";
import { afterAll, expect, it } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourProgram } from "@x/test-support/programs";

const streamCount = 200;
const eventCount = 2_000;
const requestCount = 10_000;
const clientCount = 16;
/**
 * The memory growth that 200 stalled streams may cause. Half of it is V8's young
 * generation, which any sustained load grows to its maximum of 64 MiB.
 */
const memoryBoundMib = 128;

const group = new AgentGroup();
const sockets: Socket[] = [];
afterAll(async () => {
  for (const socket of sockets) socket.destroy();
  await group.close();
});

/** An event stream client that counts received events and reported losses. */
class Stream {
  readonly socket: Socket;
  isOpen = false;
  seenCount = 0;
  lostCount = 0;
  #lastId = 0;
  #rest = "";

  constructor(port: number) {
    this.socket = connect(port, "127.0.0.1");
    sockets.push(this.socket);
    this.socket.on("data", (chunk) => this.#read(chunk.toString("latin1")));
    this.socket.write("GET /v1/events?filter=user HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  }

  #read(text: string): void {
    const parts = (this.#rest + text).split("\n\n");
    this.#rest = parts.pop() ?? "";
    this.isOpen ||= this.#rest.includes("\r\n\r\n") || parts.length > 0;
    for (const part of parts) {
      const id = Number(/id: (\d+)/.exec(part)?.[1] ?? 0);
      if (id === 0) continue;
      if (id <= this.#lastId) throw new Error(`record ${id} after ${this.#lastId}`);
      this.#lastId = id;
      if (part.includes("event: gap")) this.lostCount += Number(/"lost":(\d+)/.exec(part)?.[1]);
      else if (part.includes("event: user")) this.seenCount += 1;
    }
  }
}

/** Sends requests one after the other over one connection. */
function sendAll(port: number, requests: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, "127.0.0.1");
    sockets.push(socket);
    let [index, waiting] = [0, ""];
    const next = (): void => {
      const request = requests[index];
      if (request === undefined) {
        socket.destroy();
        resolve();
      } else socket.write(request);
    };
    socket.on("data", (chunk) => {
      waiting += chunk.toString("latin1");
      const head = waiting.indexOf("\r\n\r\n");
      if (head < 0) return;
      const length = Number(/content-length: (\d+)/i.exec(waiting)?.[1] ?? 0);
      if (waiting.length < head + 4 + length) return;
      if (!/^HTTP\/1\.1 20[02]/.test(waiting)) reject(new Error(waiting));
      [index, waiting] = [index + 1, ""];
      next();
    });
    socket.once("error", reject);
    next();
  });
}

function memoryMib(pid: number): number {
  const text = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/VmRSS:\s+(\d+)/.exec(text)?.[1]) / 1024;
}

it("reports every dropped event as a gap, and stays within the memory limit", async () => {
  const ours = ourProgram();
  const port = await freePort();
  const own = await group.start(ours, { node: "own", flags: [`-http-addr=127.0.0.1:${port}`] });
  const other = await group.start(ours, { node: "other", flags: [`-join=${own.bind}`] });
  await own.lists({ own: "alive", other: "alive" });
  const streams = Array.from({ length: streamCount }, () => new Stream(port));
  await until("all streams are open", () => streams.every(({ isOpen }) => isOpen));
  await expect(
    sendAll(port, ["GET /v1/events HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"]),
  ).rejects.toThrow(/200 open streams has been reached/);
  const beforeMib = memoryMib(own.pid);
  const unread = streams.slice(streamCount / 2);
  for (const { socket } of unread) socket.pause();

  const body = JSON.stringify({ name: "load", payload: "x".repeat(400), coalesce: false });
  const event = `POST /v1/events HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  const read = "GET /v1/members/other HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
  const requests = Array.from({ length: requestCount / clientCount }, (_, index) =>
    index % (requestCount / eventCount) === 0 ? event : read,
  );
  await Promise.all(Array.from({ length: clientCount }, () => sendAll(port, requests)));
  const usedMib = memoryMib(own.pid) - beforeMib;
  for (const { socket } of unread) socket.resume();

  const sums = (): readonly number[] => streams.map((each) => each.seenCount + each.lostCount);
  await until(`every stream accounts for ${eventCount} events; they have ${sums().join()}`, () =>
    sums().every((sum) => sum === eventCount),
  );
  expect(usedMib).toBeLessThan(memoryBoundMib);
  expect(own.output + other.output).not.toContain("EventMemberFailed");
});
