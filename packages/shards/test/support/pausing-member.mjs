/** A child process that stops or blocks on request, and reports `isMine` as soon as it resumes. */
import { startSerf } from "@x/serf/node";
import { startSerfThread } from "@x/serf/thread";
import { followShards } from "@x/shards";

const { isInThread, key, ...options } = JSON.parse(process.argv[2]);
const shards = followShards(await (isInThread ? startSerfThread : startSerf)(options));

process.on("disconnect", () => process.exit());
process.on("message", (blockMs) => {
  if (blockMs === 0) process.kill(process.pid, "SIGSTOP");
  else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
  process.send(`isMine: ${shards.isMine(key)}`);
});
void shards.whileOwner(key, () => process.send("runs"));
