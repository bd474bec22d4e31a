/** What a member keeps of the queries that it can still answer. It needs a build. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";

/** The program keeps each `respond`, as the RPC server and a thread do. */
const PROGRAM = `
import { createTestNetwork } from "@x/serf/testing";
const network = createTestNetwork();
const kept = [];
const onEvent = (event) => event.kind === "query" && kept.push(event.respond);
const [asker] = await network.startCluster(["asker", "asked"], { onEvent, swim: { compress: false } });
const usedBytes = async () => {
  for (let count = 0; count < 3; count += 1) await new Promise((resolve) => setTimeout(resolve, 20)).then(gc);
  return process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers;
};
const before = await usedBytes();
for (let count = 0; count < 600; count += 1) {
  const options = { filterNodes: ["asked"], timeoutMs: 86_400_000 };
  asker.query(String(count).padEnd(30_000), new Uint8Array(30_000), options).close();
  await network.advance(0);
  kept.at(-1)(new Uint8Array(60_000));
}
await network.advance(1000);
console.log(kept.length, Math.round(((await usedBytes()) - before) / 1_048_576));
`;

it("keeps neither names nor payloads, and only some megabytes of answers", async () => {
  const words = ["--expose-gc", "--input-type=module", "--eval", PROGRAM];

  const { stdout } = await promisify(execFile)(process.execPath, words, {
    cwd: import.meta.dirname,
  });

  const [count, mebibytes] = stdout.split(" ").map(Number);
  expect(count).toBe(600);
  // All of it would be 69 MiB.
  expect(mebibytes).toBeLessThan(20);
}, 120_000);
