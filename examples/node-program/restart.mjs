import { setTimeout } from "node:timers/promises";
import { startSerf } from "@x/serf/node";
import { serviceTags, startDrain } from "@x/serf/services";

const [name, bind, ...retryJoin] = process.argv.slice(2);
const serf = await startSerf({
  name,
  bind,
  retryJoin,
  snapshotPath: `${name}.snapshot`,
  rejoinAfterLeave: true,
});
await serf.updateTags({ set: serviceTags([{ name: "web", port: 8080, check: "passing" }]) });

process.once("SIGTERM", () => void stop());
async function stop() {
  await serf.updateTags(startDrain({ reason: "restart" }));
  await setTimeout(1_000); // Requests stop coming. Finish those that run.
  await serf.leave();
  await serf.close();
}
console.log(`${name} serves`);
