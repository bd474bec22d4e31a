/**
 * `record.ts BINARY SURFACE SEED BATCHES`: sends seeded inputs to a binary's agent, and prints one
 * line for each compared input. `transcript.ts` runs this program in its own network namespace.
 */
import { networkInterfaces } from "node:os";
import { SeededRandom } from "@x/simulator";
import { allSurfaces } from "./all-surfaces.ts";
import { canonical } from "./canonical.ts";
import { connectToAgent } from "./cluster-view.ts";
import { SubjectAgent } from "./subject-agent.ts";
import { type Batch, drawBatch, type Surface } from "./surface.ts";

const HEX_BYTES_SHOWN = 4_096;
/**
 * From the age of 30 s, an agent expires records on timers that no setting controls. A batch takes
 * that long only on an overloaded machine, and the rest of its inputs are then not compared.
 */
const COMPARED_FOR_MS = 25_000;

const hex = (bytes: Uint8Array): string =>
  Buffer.from(bytes.subarray(0, HEX_BYTES_SHOWN)).toString("hex");

async function play(binary: string, surface: Surface, batch: Batch, title: string): Promise<void> {
  const endMs = performance.now() + COMPARED_FOR_MS;
  const agent = new SubjectAgent(binary, surface.isEncrypted);
  try {
    await agent.started();
    const session = await agent.survives(`the start of ${title}`, surface.open);
    for (const [index, bytes] of batch.compared.entries()) {
      const input = `${title}, input ${index} (${hex(bytes)})`;
      const outcome = canonical(await agent.survives(input, () => session.observe(bytes)));
      console.log(JSON.stringify({ input, outcome, isLate: performance.now() > endMs }));
    }
    for (const [index, bytes] of batch.timed.entries()) {
      await agent.survives(`${title}, timed input ${index} (${hex(bytes)})`, () =>
        session.send(bytes),
      );
    }
    await agent.survives(`the end of ${title}`, async () => {
      await using client = await connectToAgent();
      await client.stats();
    });
    session.close?.();
  } finally {
    await agent.close();
  }
}

// The agent contacts the addresses that it finds in mutated gossip.
if (
  Object.values(networkInterfaces())
    .flat()
    .some((each) => each?.internal === false)
) {
  throw new Error("run this program in a network namespace that has only a loopback interface");
}
const [binary = "", name = "", seed, batchCount] = process.argv.slice(2);
const surface = allSurfaces[name]?.();
if (surface === undefined) throw new Error(`there is no surface "${name}"`);
for (let index = 0; index < Number(batchCount); index += 1) {
  const random = new SeededRandom(Number(seed)).fork(name).fork(index);
  await play(binary, surface, drawBatch(surface, random), `batch ${index}`);
}
