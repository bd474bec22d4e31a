/** Measures the memory that a member retains for open queries. This test needs a build. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";

/**
 * A script that sends 600 large queries, and prints their count and the memory growth in MiB. It
 * keeps every `respond` callback, as the RPC server and worker threads do.
 */
const PROGRAM = `
import { createTestNetwork } from "@x/serf/testing";
const network = createTestNetwork();
const kept = [];
const onEvent = (event) => event.kind === "query" && kept.push(event.respond);
const [asker] = await network.startCluster(["asker", "asked"], { onEvent, swim: { compress: false } });
const usedBytes = async () => {
  for (let count = 0; count < 3; count += 1) await new Promise((resolve) => setTimeout(resolve, 20)).then(() => gc());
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

it("open queries retain no names or payloads, and a bounded amount of response data", async () => {
  const nodeArguments = ["--expose-gc", "--input-type=module", "--eval", PROGRAM];

  const { stdout } = await promisify(execFile)(process.execPath, nodeArguments, {
    cwd: import.meta.dirname,
  });

  const [count, mebibytes] = stdout.split(" ").map(Number);
  expect(count).toBe(600);
  // Retaining every name, payload and response would take 69 MiB.
  expect(mebibytes).toBeLessThan(20);
});
