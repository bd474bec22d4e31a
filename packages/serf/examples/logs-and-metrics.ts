/** Sends a member's log to pino and its metrics to prom-client. */
import { startSerf } from "@x/serf/node";
import { pino } from "pino";
import { Counter, Gauge, Histogram, register } from "prom-client";

const udpBytes = new Counter({
  name: "serf_udp_bytes_total",
  help: "UDP traffic in bytes.",
  labelNames: ["direction"],
});
const probeSeconds = new Histogram({ name: "serf_probe_seconds", help: "Duration of probes." });
const lostEvents = new Counter({ name: "serf_lost_events_total", help: "Events that were lost." });

await using serf = await startSerf({
  name: "web-1",
  bind: "127.0.0.1:0",
  log: pino().child({ member: "web-1" }),
  onMeasure(quantity, value) {
    if (quantity === "datagram-sent-bytes") udpBytes.inc({ direction: "sent" }, value);
    if (quantity === "datagram-received-bytes") udpBytes.inc({ direction: "received" }, value);
    if (quantity === "probe-ms") probeSeconds.observe(value / 1_000);
    if (quantity === "events-lost") lostEvents.inc(value);
  },
});
const aliveMembers: Gauge = new Gauge({
  name: "serf_alive_members",
  help: "Members that are alive.",
  collect: () => aliveMembers.set(serf.members.filter(({ status }) => status === "alive").length),
});

// A second member joins and leaves, so that there is traffic to measure.
const { address, port } = serf.localMember.endpoint;
await using peer = await startSerf({ name: "web-2", bind: "127.0.0.1:0" });
await peer.join(`${address}:${port}`);
await peer.leave();

// A real application serves this text at /metrics.
console.log(await register.metrics());
await serf.leave();
