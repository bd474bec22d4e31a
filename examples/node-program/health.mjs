import { announceService, setServiceState, startSerf } from "@x/serf/node";

const serf = await startSerf({ name: "shop-1", bind: "127.0.0.1:0" });
const queue = [];

const stops = [
  await announceService(serf, { name: "orders", port: 8080, check: () => queue.length < 1000 }),
  await announceService(serf, { name: "search", port: 8081, state: "critical" }),
];
console.log(serf.localMember.tags["service.search"]);

// The index is loaded.
setServiceState(serf, "search", "passing");
console.log(serf.localMember.tags["service.search"]);

await Promise.all(stops.map((stop) => stop()));
