import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { hasIpv6, until } from "@x/test-support";
import { assert, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  METRIC_INTERVAL_LIMIT,
  METRIC_INTERVAL_MS,
  METRIC_NAME_LIMIT,
  Metrics,
  metricName,
} from "../../src/telemetry/metrics.ts";
import {
  formatMetric,
  openStatsd,
  openStatsite,
  STATSD_PACKET_BYTES,
  STATSD_WAITING_LIMIT,
  STATSITE_PENDING_LIMIT,
} from "../../src/telemetry/statsd.ts";

describe("Metrics (agent specification §12)", () => {
  it("dumps counters, samples and gauges of each interval", () => {
    const nowMs = Date.UTC(2026, 10, 23, 21, 22, 51);
    const metrics = new Metrics(() => nowMs, "host");

    metrics.count(["serf", "member", "join"]);
    metrics.sample(["agent", "invoke", "a b:c"], 2);
    metrics.sample(["agent", "invoke", "a b:c"], 4);
    metrics.gauge(["runtime", "alloc_bytes"], 5);

    expect(metrics.dump()).toBe(
      "[2026-11-23 21:22:50 +0000 UTC][G] 'serf-agent.runtime.alloc_bytes': 5.000\n" +
        "[2026-11-23 21:22:50 +0000 UTC][C] 'serf-agent.serf.member.join': Count: 1 Sum: 1.000 LastUpdated: 2026-11-23 21:22:51 +0000 UTC\n" +
        "[2026-11-23 21:22:50 +0000 UTC][S] 'serf-agent.agent.invoke.a_b_c': Count: 2 Min: 2.000 Mean: 3.000 Max: 4.000 Stddev: 1.414 Sum: 6.000 LastUpdated: 2026-11-23 21:22:51 +0000 UTC\n",
    );
  });

  it("retains only the last minute of intervals", () => {
    let nowMs = 0;
    const metrics = new Metrics(() => nowMs, "host");

    for (let index = 0; index < METRIC_INTERVAL_LIMIT + 3; index += 1) {
      nowMs = index * METRIC_INTERVAL_MS;
      metrics.count(["x"]);
    }

    expect(metrics.dump().trimEnd().split("\n")).toHaveLength(METRIC_INTERVAL_LIMIT);
  });

  it("dumps the minute up to the current interval, even if nothing was recorded in it", () => {
    let nowMs = 0;
    const metrics = new Metrics(() => nowMs, "host");
    metrics.count(["expired"]);
    nowMs = METRIC_INTERVAL_MS;
    metrics.count(["retained"]);

    nowMs = METRIC_INTERVAL_LIMIT * METRIC_INTERVAL_MS;

    expect(metrics.dump().match(/'.*'/g)).toEqual(["'serf-agent.retained'"]);
  });

  it("reports cumulative totals alongside the last minute's values", () => {
    let nowMs = 0;
    const metrics = new Metrics(() => nowMs, "host");
    metrics.count(["serf", "events"]);
    metrics.count(["serf", "events"]);
    metrics.sample(["memberlist", "gossip"], 9);
    metrics.sample(["memberlist", "probeNode"], 4);
    metrics.gauge(["memberlist", "health", "score"], 3);

    nowMs = 10 * METRIC_INTERVAL_MS;
    metrics.count(["serf", "events"], 5);
    metrics.sample(["memberlist", "gossip"], 2);

    const recent = (value: number) => ({ count: 1, sum: value, min: value, max: value });
    expect(metrics.snapshot()).toEqual({
      gauges: [{ name: "serf-agent.memberlist.health.score", value: 3 }],
      counters: [
        {
          name: "serf-agent.serf.events",
          count: 3,
          sum: 7,
          min: 1,
          max: 5,
          lastMinute: recent(5),
        },
      ],
      samples: [
        {
          name: "serf-agent.memberlist.gossip",
          count: 2,
          sum: 11,
          min: 2,
          max: 9,
          lastMinute: recent(2),
        },
        { name: "serf-agent.memberlist.probeNode", ...recent(4), lastMinute: undefined },
      ],
    });
  });

  it("adds the host name to gauges for sinks, but not in snapshots", () => {
    const metrics = new Metrics(() => 0, "host");
    const sent: string[] = [];
    metrics.addSink({ write: (_kind, name) => sent.push(name), close: () => {} });

    metrics.gauge(["runtime", "alloc_bytes"], 1);

    expect(sent).toEqual(["serf-agent.host.runtime.alloc_bytes"]);
    expect(metrics.snapshot().gauges).toEqual([
      { name: "serf-agent.runtime.alloc_bytes", value: 1 },
    ]);
  });

  it.each([
    ["throws", (): unknown => assert.fail("exporter is down")],
    ["rejects", (): unknown => Promise.reject(new Error("exporter is down"))],
  ])("warns once about a sink that %s, and still serves the other sinks", async (_, fail) => {
    const emitted = vi.spyOn(process, "emitWarning").mockReturnValue();
    onTestFinished(() => emitted.mockRestore());
    const metrics = new Metrics(() => 0, "host");
    const seen: string[] = [];
    metrics.addSink({ write: fail, close: fail });
    metrics.addSink({ write: (kind) => seen.push(kind), close: () => seen.push("closed") });

    metrics.count(["a"]);
    metrics.sample(["b"], 1);
    metrics.gauge(["c"], 1);
    metrics.close();
    await nextTurn();

    expect(seen).toEqual(["counter", "sample", "gauge", "closed"]);
    expect(emitted.mock.calls).toEqual([
      [expect.stringMatching(/metric sink.*exporter is down/), { code: "METRIC_SINK_FAILED" }],
    ]);
  });

  it("loses no value from the totals when the clock jumps forwards and backwards", () => {
    let nowMs = 0;
    const metrics = new Metrics(() => nowMs, "host");
    const count = metrics.recorder("counter", ["calls"]);

    count(1);
    nowMs = 3_600_000;
    metrics.dump();
    nowMs = 1;
    count(2);

    expect(metrics.snapshot().counters).toMatchObject([{ count: 2, sum: 3, min: 1, max: 2 }]);
  });

  it("keeps at most a minute of intervals when the clock is set back", () => {
    let nowMs = 100 * METRIC_INTERVAL_MS;
    const metrics = new Metrics(() => nowMs, "host");
    metrics.count(["x"]);

    for (let index = 0; index < 20; index += 1) {
      nowMs = index * METRIC_INTERVAL_MS;
      metrics.count(["x"]);
    }

    expect(metrics.dump().trimEnd().split("\n")).toHaveLength(METRIC_INTERVAL_LIMIT);
    expect(metrics.snapshot().counters[0]?.count).toBe(21);
  });

  it.each([
    ["counter", "a:1.000000|c\n"],
    ["sample", "a:1.000000|ms\n"],
    ["gauge", "a:1.000000|g\n"],
  ] as const)("writes a %s for statsd", (kind, line) => {
    expect(formatMetric(kind, "a", 1)).toBe(line);
  });

  it("sends to a statsd daemon over UDP", async () => {
    const socket = createSocket("udp4");
    let received = "";
    socket.on("message", (bytes) => (received += bytes.toString()));
    await new Promise<void>((resolve) => socket.bind(0, "127.0.0.1", resolve));
    const metrics = new Metrics(() => 0, "h");
    metrics.addSink(openStatsd(`127.0.0.1:${socket.address().port}`));

    metrics.count(["agent", "ipc", "accept"]);
    metrics.gauge(["g"], 2);

    await until("both lines", () => received.includes("|g"));
    metrics.close();
    socket.close();
    expect(received).toBe("serf-agent.agent.ipc.accept:1.000000|c\nserf-agent.h.g:2.000000|g\n");
  });

  it("sends to a statsite daemon over TCP", async () => {
    let received = "";
    const server = createServer((socket) => socket.on("data", (bytes) => (received += bytes)));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const metrics = new Metrics(() => 0, "h");
    metrics.addSink(openStatsite(`127.0.0.1:${(server.address() as AddressInfo).port}`));

    metrics.count(["x"]);

    await until("the line", () => received === "serf-agent.x:1.000000|c\n");
    metrics.close();
    server.close();
    expect(received).toBe("serf-agent.x:1.000000|c\n");
  });

  it("packs lines into packets of at most 1400 bytes", async () => {
    const socket = createSocket("udp4");
    const packets: Buffer[] = [];
    socket.on("message", (bytes) => packets.push(bytes));
    await new Promise<void>((resolve) => socket.bind(0, "127.0.0.1", resolve));
    const sink = openStatsd(`127.0.0.1:${socket.address().port}`);

    for (let count = 0; count < 200; count += 1) sink.write("counter", "x".repeat(35), 1);

    await until("all lines", () => Buffer.concat(packets).length === 200 * 47);
    sink.close();
    socket.close();
    expect(packets).toHaveLength(7);
    for (const packet of packets) expect(packet.length).toBeLessThanOrEqual(STATSD_PACKET_BYTES);
  });

  it("drops lines when the statsite buffer is full", async () => {
    let receivedBytes = 0;
    let hasEnded = false;
    const server = createServer((socket) => {
      socket.on("data", (bytes) => (receivedBytes += bytes.length));
      socket.on("end", () => (hasEnded = true));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const sink = openStatsite(`127.0.0.1:${(server.address() as AddressInfo).port}`);
    const name = "x".repeat(64 * 1024);

    // The loop is synchronous, so nothing is sent until all lines have been written.
    for (let count = 0; count < 256; count += 1) sink.write("counter", name, 1);
    sink.close();
    await until("the end", () => hasEnded);
    server.close();

    expect(receivedBytes).toBeGreaterThan(STATSITE_PENDING_LIMIT / 2);
    expect(receivedBytes).toBeLessThanOrEqual(STATSITE_PENDING_LIMIT);
  });

  it.runIf(hasIpv6)(
    "resolves the daemon's name once for many packets, and supports an IPv6-only daemon",
    async () => {
      const socket = createSocket("udp6");
      const packets: string[] = [];
      socket.on("message", (bytes) => packets.push(String(bytes)));
      await new Promise<void>((resolve) => socket.bind(0, "::1", resolve));
      const lookups: string[] = [];
      const lookup = (host: string): Promise<{ address: string; family: number }[]> => {
        lookups.push(host);
        return Promise.resolve([{ address: "::1", family: 6 }]);
      };
      const sink = openStatsd(`statsd.example.com:${socket.address().port}`, { lookup });

      for (let count = 0; count <= 100; count += 1) sink.write("counter", "x".repeat(700), count);

      // Each line fills a packet. During the DNS lookup, STATSD_WAITING_LIMIT packets are queued
      // and the rest are dropped. The last line arrives too, because it stays in the batch until
      // the flush timer fires after the lookup.
      await until("the last line", () => packets.at(-1)?.includes(":100.") === true);
      expect(packets).toHaveLength(STATSD_WAITING_LIMIT + 1);
      sink.close();
      socket.close();
      expect(lookups).toEqual(["statsd.example.com"]);
    },
  );

  it("reports a send failure only once per sink", async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    await new Promise((resolve) => server.close(resolve));
    const errors: string[] = [];
    const options = {
      onFault: (text: string) => void errors.push(text),
      lookup: () => Promise.reject(new Error("no such host")),
    };
    const sinks = [openStatsd("statsd.example.com:8125", options), openStatsite(address, options)];

    for (let count = 0; count < 9; count += 1) sinks[0]?.write("counter", "x".repeat(1_000), 1);

    await until("both faults", () => errors.length >= 2);
    for (const sink of sinks) sink.close();
    expect(errors.toSorted()).toEqual([
      "Failed to send metrics to statsd at statsd.example.com:8125: no such host",
      `Failed to send metrics to statsite at ${address}: connect ECONNREFUSED ${address}`,
    ]);
  });

  it("keeps metrics for a limited number of names", () => {
    const metrics = new Metrics(() => 0, "h");

    for (let index = 0; index < METRIC_NAME_LIMIT + 5; index += 1) {
      metrics.count([`c${index}`]);
      metrics.sample([`s${index}`], 1);
      metrics.gauge([`g${index}`], 1);
    }
    metrics.count(["c0"]);

    const lines = metrics.dump().trimEnd().split("\n");
    expect(lines).toHaveLength(3 * METRIC_NAME_LIMIT);
    expect(lines.filter((line) => line.includes("'serf-agent.c0': Count: 2"))).toHaveLength(1);
  });

  it.each(["localhost", "127.0.0.1:", "127.0.0.1:foo", "127.0.0.1:99999", "127.0.0.1:0"])(
    "rejects the invalid address %s",
    (address) => {
      expect(() => openStatsd(address)).toThrow();
      expect(() => openStatsite(address)).toThrow();
    },
  );

  it("replaces separators in names", () => {
    expect(metricName(["agent", "invoke", "a:b|c\nd e"])).toBe("agent.invoke.a_b_c_d_e");
  });
});
