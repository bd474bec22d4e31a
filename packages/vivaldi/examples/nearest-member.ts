/** Three members learn where they are by probing each other; then distances need no probe. */
import { CoordinateClient, estimatedRttSeconds } from "@x/vivaldi";

const paris = new CoordinateClient();
const london = new CoordinateClient();
const tokyo = new CoordinateClient();

// All times are in SECONDS. Divide what performance.now() measures by 1000.
const rttSeconds = { parisLondon: 9 / 1000, parisTokyo: 222 / 1000, londonTokyo: 229 / 1000 };

// In a cluster, each ack carries the coordinate of the member that answers.
for (let round = 0; round < 50; round++) {
  paris.observe("london", london.coordinate, rttSeconds.parisLondon);
  paris.observe("tokyo", tokyo.coordinate, rttSeconds.parisTokyo);
  london.observe("paris", paris.coordinate, rttSeconds.parisLondon);
  london.observe("tokyo", tokyo.coordinate, rttSeconds.londonTokyo);
  tokyo.observe("paris", paris.coordinate, rttSeconds.parisTokyo);
  tokyo.observe("london", london.coordinate, rttSeconds.londonTokyo);
}

const [toLondonMs, toTokyoMs] = [london, tokyo].map((other) =>
  Math.round(estimatedRttSeconds(paris.coordinate, other.coordinate) * 1000),
);
console.log(`from paris: london ${toLondonMs} ms, tokyo ${toTokyoMs} ms`);
