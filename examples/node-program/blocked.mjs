import { startSerfThread } from "@x/serf/thread";

const [name, bind, ...join] = process.argv.slice(2);
const serf = await startSerfThread({ name, bind, join, blockedLimitMs: 60_000 });

const endMs = Date.now() + 3_000;
while (Date.now() < endMs); // The worker thread keeps responding to probes.

console.log(`${name} is ${serf.localMember.status}`);
await serf.leave();
await serf.close();
