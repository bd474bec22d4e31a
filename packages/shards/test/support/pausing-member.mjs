/**
 * A child process that runs a member and pauses on request. The message 0 stops the process with
 * SIGSTOP, and any other number blocks its main thread for that many milliseconds. As soon as the
 * process resumes, it reports whether it still owns the key.
 */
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
