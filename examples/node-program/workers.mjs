import cluster from "node:cluster";
import { hostname } from "node:os";
import { startSerf } from "@x/serf/node";

const [address, ...retryJoin] = process.argv.slice(2);
if (cluster.isPrimary) {
  for (let count = 0; count < 2; count += 1) cluster.fork();
} else {
  const name = `${hostname()}-${process.pid}`;
  const serf = await startSerf({ name, bind: `${address}:0`, retryJoin });
  console.log(`${name} is a member`);
  let leaving;
  for (const signal of ["SIGTERM", "SIGINT"]) {
    process.on(signal, () => void (leaving ??= serf.leave().then(() => serf.close())));
  }

  await serf.closed;
  process.exit(serf.closeReason === "requested" ? 0 : 1);
}
