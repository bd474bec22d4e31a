import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { adapted, root } from "@x/test-support/recipe-cluster";
import { curl, RunningProgram } from "@x/test-support/running-program";

it("cache.mjs expires a value whose writer crashed before it sent the invalidation", async () => {
  const directory = mkdtempSync(join(tmpdir(), "cache-example-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  symlinkSync(join(root, "tools/e2e/node_modules"), join(directory, "node_modules"));
  const shortLifetime = { "MAX_AGE_MS = 60_000": "MAX_AGE_MS = 500" };
  const script = adapted("../node-services/cache.mjs", shortLifetime, join(directory, "cache.mjs"));
  const [bind, port] = [`127.0.0.1:${await freePort()}`, String(await freePort())];
  const cache = new RunningProgram(process.execPath, [script, "a", bind, port, directory]);
  onTestFinished(async () => void (await cache.kill()));
  const read = async (): Promise<string> => (await curl(`127.0.0.1:${port}/values/price`)).body;

  for (const value of ["first", "second", "third"]) {
    // A writer that crashes leaves only its write to the store.
    writeFileSync(join(directory, "price"), value);

    await expect.poll(read).toBe(value);
  }
});
