/** Each program has its own process, because it matters when the built library is imported. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { waitTimeoutMs } from "@x/test-support";

const FAKE_TIMERS = `const { mock } = await import("node:test");
  mock.timers.enable({ apis: ["setTimeout", "setImmediate"] });`;
const IMPORT = `const { startSerf } = await import("@x/serf/node");`;

async function outputOf(program: string): Promise<string> {
  const args = ["--input-type=module", "--eval", program];
  const options = { cwd: import.meta.dirname, timeout: waitTimeoutMs };
  return (await promisify(execFile)(process.execPath, args, options)).stdout;
}

it("uses real timers although the library was imported under fake timers", async () => {
  const output = await outputOf(`${FAKE_TIMERS} ${IMPORT}
    mock.timers.reset();
    const serf = await startSerf({ bind: "127.0.0.1:0" });
    for await (const _ of serf.query("load", "", { timeoutMs: 20 }));
    console.log("the query has ended");
    process.exit();`);

  expect(output).toBe("the query has ended\n");
});

it("lets fake timers drive a member on real sockets", async () => {
  const output = await outputOf(`${IMPORT} ${FAKE_TIMERS}
    let nowMs = performance.now();
    performance.now = () => nowMs;
    const serf = await startSerf({ bind: "127.0.0.1:0" });
    (async () => {
      for await (const _ of serf.query("load", "", { timeoutMs: 30_000 }));
      console.log("the query has ended");
    })();
    for (let step = 0; step < 8_000; step += 1) {
      nowMs += 5;
      mock.timers.tick(5);
      await undefined;
    }
    process.exit();`);

  expect(output).toBe("the query has ended\n");
});
