/**
 * Slow consumer test: 200 RPC clients subscribe to 10,000 events, but half of them stop reading.
 * The agent's memory must stay bounded, and the agent must keep serving the other clients.
 */
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { connectRpc } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { AgentGroup } from "@x/test-support/agent-process";
import { ourBinary, ourProgram, type Program } from "@x/test-support/programs";

const clientCount = 200;
const eventCount = 10_000;
const payloadBytes = 400;
/** The limit on the agent's resident set size (RSS). */
const residentLimitBytes = 256 * 1024 * 1024;
/** The limit on RSS growth after all clients have connected. */
const growthLimitBytes = 160 * 1024 * 1024;
/** The limit on RPC latency. It allows for the CPU load that the test's clients cause. */
const latencyLimitMs = 5_000;
/** The number of event requests in flight at once. */
const sendWindow = 50;

/** The combined size of the responses to `handshake` and `stream`. */
const greetingBytes = 26;

/** Encodes the request header `{Command, Seq}` as MessagePack. */
function command(name: string, seq: number): Buffer {
  return Buffer.concat([Buffer.of(0x82), text("Command"), text(name), text("Seq"), Buffer.of(seq)]);
}

function text(value: string): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([Buffer.of(0xa0 | bytes.length), bytes]);
}

/**
 * An RPC client that only counts the bytes that it receives. If it decoded the millions of records,
 * the test process would become the bottleneck.
 */
class CountingClient {
  readonly #socket: Socket;
  readonly #stopsReading: boolean;
  readBytes = 0;
  isClosed = false;

  constructor(port: number, stopsReading: boolean) {
    this.#stopsReading = stopsReading;
    this.#socket = connect(port, "127.0.0.1");
    this.#socket.on("error", () => undefined);
    this.#socket.on("close", () => {
      this.isClosed = true;
    });
    this.#socket.on("data", (chunk) => {
      this.readBytes += chunk.length;
      if (this.#stopsReading && this.isSubscribed) this.#socket.pause();
    });
    this.#socket.write(
      Buffer.concat([
        command("handshake", 1),
        Buffer.of(0x81),
        text("Version"),
        Buffer.of(1),
        command("stream", 2),
        Buffer.of(0x81),
        text("Type"),
        text("*"),
      ]),
    );
  }

  get isSubscribed(): boolean {
    return this.readBytes >= greetingBytes;
  }

  end(): void {
    this.#socket.destroy();
  }
}

/**
 * On Node, collects garbage regularly. How much garbage V8 would otherwise let accumulate depends
 * on its version and on the machine's memory, and can alone exceed the limits.
 */
function measuredProgram(): Program {
  const program = ourProgram();
  if (ourBinary() !== undefined) return program;
  const collector = "data:text/javascript,setInterval(() => gc(), 50).unref()";
  return { ...program, words: ["--expose-gc", "--import", collector, ...program.words] };
}

/** Reads a process's resident set size from `/proc`. */
function residentBytes(pid: number): number {
  const found = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"));
  return Number(found?.[1]) * 1024;
}

it.skipIf(process.platform !== "linux")(
  "keeps memory bounded and stays responsive when 100 of 200 clients stop reading",
  async () => {
    const group = new AgentGroup();
    const clients: CountingClient[] = [];
    onTestFinished(async () => {
      for (const client of clients) client.end();
      await group.close();
    });
    const agent = await group.start(measuredProgram(), { node: "served" });
    for (let index = 0; index < clientCount; index += 1) {
      clients.push(new CountingClient(agent.rpcPort, index % 2 === 1));
    }
    await until("every stream is granted", () => clients.every((client) => client.isSubscribed));
    const beforeBytes = residentBytes(agent.pid);
    await using sender = await connectRpc({ address: agent.rpc });
    await using prober = await connectRpc({ address: agent.rpc });
    let highestBytes = beforeBytes;
    let slowestMs = 0;
    let sentCount = 0;

    const payload = new Uint8Array(payloadBytes).fill(120);
    const sendAll = async (): Promise<void> => {
      while (sentCount < eventCount) {
        sentCount += 1;
        await sender.userEvent(`e${sentCount}`, payload);
      }
    };
    let isDone = false;
    const probeLatency = async (): Promise<void> => {
      while (!isDone) {
        const startedMs = performance.now();
        const members = await prober.members();
        slowestMs = Math.max(slowestMs, performance.now() - startedMs);
        expect(members).toHaveLength(1);
        highestBytes = Math.max(highestBytes, residentBytes(agent.pid));
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    };
    const probing = probeLatency();
    await Promise.all(Array.from({ length: sendWindow }, sendAll)).finally(() => {
      isDone = true;
    });
    await probing;

    const growthMiB = Math.ceil((highestBytes - beforeBytes) / 1024 / 1024);
    const summary = `${Math.ceil(beforeBytes / 1024 / 1024)} MiB before, ${growthMiB} MiB more at most, slowest answer ${Math.ceil(slowestMs)} ms`;
    console.log(`rpc-crowd: ${summary}`);
    expect(highestBytes - beforeBytes).toBeLessThan(growthLimitBytes);
    expect(highestBytes).toBeLessThan(residentLimitBytes);
    expect(slowestMs).toBeLessThan(latencyLimitMs);
    // Each client that keeps reading must receive more than the 512 records that fit in a
    // stream's queue.
    const readers = clients.filter((_, index) => index % 2 === 0);
    await until("the readers have been sent plenty", () =>
      readers.every((client) => client.readBytes > 512 * payloadBytes),
    );
    await using late = await connectRpc({ address: agent.rpc });
    expect(await late.members()).toHaveLength(1);
    expect(agent.exitCode).toBeUndefined();
  },
  180_000,
);
