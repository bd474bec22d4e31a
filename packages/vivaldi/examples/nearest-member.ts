import { CoordinateClient, isCoordinate } from "@x/vivaldi";

// All times are in SECONDS. Divide what performance.now() measures by 1000.
const servers = {
  paris: new CoordinateClient(),
  london: new CoordinateClient(),
  tokyo: new CoordinateClient(),
};
const links = [
  ["paris", "london", 0.009],
  ["paris", "tokyo", 0.222],
  ["london", "tokyo", 0.229],
] as const;

// The servers must measure each other too, or their coordinates mean nothing.
for (let round = 0; round < 50; round++) {
  for (const [a, b, rttSeconds] of links) {
    servers[a].observe(b, servers[b].coordinate, rttSeconds);
    servers[b].observe(a, servers[a].coordinate, rttSeconds);
  }
}

// A client repeatedly pings two servers. Each response carries the server's coordinate as JSON.
const client = new CoordinateClient();
const pings = [
  ["paris", 0.017],
  ["tokyo", 0.215],
] as const;
for (let round = 0; round < 20; round++) {
  for (const [name, rttSeconds] of pings) {
    const sent: unknown = JSON.parse(JSON.stringify(servers[name].coordinate));
    if (isCoordinate(sent)) client.observe(name, sent, rttSeconds);
  }
}

// Prefer what was measured, and estimate the rest.
const ranked = Object.entries(servers)
  .map(([name, { coordinate }]) => ({
    name,
    seconds: client.measuredRttSeconds(name) ?? client.distanceTo(coordinate),
  }))
  .sort((a, b) => a.seconds - b.seconds);
console.log(
  ranked.map(({ name, seconds }) => `${name} ${Math.round(seconds * 1000)} ms`).join(", "),
);
