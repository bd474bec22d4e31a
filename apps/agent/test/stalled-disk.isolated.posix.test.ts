/** Requests during a stall, which the tests imitate with file system calls that do not return. */
import { mkdirSync, mkdtempSync, promises, rmSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { diagnose } from "@x/agent/doctor";
import { connectRpc } from "@x/agent/rpc-client";
import { until } from "@x/test-support";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { runAgentProgram } from "../src/agent-program.ts";
import { FakeWorld } from "./support/fake-world.ts";

async function start({ hasDamagedFile = false } = {}) {
  const root = mkdtempSync(join(tmpdir(), "stalled-"));
  const [etc, lib] = [join(root, "etc"), join(root, "lib")];
  for (const directory of [etc, lib]) mkdirSync(directory);
  const config = { keyring_file: join(lib, "keyring"), snapshot_path: join(lib, "snapshot") };
  writeFileSync(config.keyring_file, JSON.stringify([Buffer.alloc(32, 1).toString("base64")]));
  writeFileSync(join(etc, "a.json"), JSON.stringify(config));
  const damaged = `${config.snapshot_path}.instances.damaged`;
  if (hasDamagedFile) writeFileSync(damaged, "");
  const world = new FakeWorld();
  const words = ["-node=foo", "-bind=127.0.0.1:", "-rpc-addr=127.0.0.1:0", `-config-dir=${etc}`];
  const running = runAgentProgram(words, world);
  await world.prints("EventMemberJoin: foo");
  const client = await connectRpc({ address: /RPC addr: '(.*?)'/.exec(world.stdout)?.[1] ?? "" });
  onTestFinished(async () => {
    await client.close();
    world.send("SIGTERM");
    await running;
    rmSync(root, { recursive: true });
  });
  return { client, damaged, etc, lib, world };
}

/** Holds back the calls on paths that start with `prefix`. Each would occupy an I/O thread. */
function stall(prefix: string) {
  const { promise, resolve } = Promise.withResolvers<void>();
  const held: string[] = [];
  const spies = (["stat", "open", "readFile", "readdir"] as const).map((name) => {
    const original = promises[name] as (...args: unknown[]) => Promise<never>;
    return vi.spyOn(promises, name).mockImplementation(async (...args: unknown[]) => {
      if (String(args[0]).startsWith(prefix)) await (held.push(String(args[0])), promise);
      return original(...args);
    });
  });
  syncBuiltinESMExports();
  const end = (): void => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
    resolve();
  };
  onTestFinished(end);
  return { end, held };
}

it("the first statistics after the deletion of a damaged file omit it", async () => {
  const { client, damaged } = await start({ hasDamagedFile: true });
  expect(JSON.stringify(await client.stats())).toContain(damaged);

  rmSync(damaged);

  expect(JSON.stringify(await client.stats())).not.toContain(damaged);
});

describe("while a disk stalls", () => {
  it("the statistics keep a damaged file, and look for it with one call", async () => {
    const { client, damaged } = await start({ hasDamagedFile: true });
    const { held } = stall(damaged);

    for (let run = 0; run < 3; run += 1)
      expect(JSON.stringify(await client.stats())).toContain(damaged);

    expect(held).toHaveLength(1);
  });

  it("the doctor says what it skipped, blames no file, starts no further reads, and recovers", async () => {
    const { client, etc } = await start();
    const { unchecked: usual = [] } = await diagnose(client);
    const { end, held } = stall(join(etc, ".."));

    for (let run = 0; run < 3; run += 1) {
      const { findings, unchecked } = await diagnose(client);

      expect(findings).toEqual([]);
      expect(unchecked).toEqual([
        ...usual,
        expect.stringContaining("has applied its configuration"),
        expect.stringContaining("the disk did not respond"),
      ]);
      // The comparison, the version query's keyring, and the state files.
      expect(held).toHaveLength(3);
    }
    end();
    await until("the doctor has recovered", async () => {
      return (await diagnose(client)).unchecked?.length === usual.length;
    });
  });

  it("a reload waits with one read, while other requests are served", async () => {
    const { client, etc, world } = await start();
    const { end, held } = stall(etc);

    for (let count = 0; count < 3; count += 1) world.send("SIGHUP");
    await until("the reload has reached the disk", () => held.length > 0);

    expect(await client.stats()).toMatchObject({ agent: { name: "foo" } });
    expect(held).toHaveLength(1);
    end();
    expect(await client.reload()).toMatchObject({ faults: [] });
  });

  it("script checks are accepted with one lookup of a program, and without a warning", async () => {
    const { client, etc, lib, world } = await start();
    const scripts = join(lib, "scripts");
    const { held } = stall(scripts);

    for (const name of ["a", "b", "c"]) {
      const services = [{ name, check: { script: join(scripts, name) } }];
      writeFileSync(join(etc, `service-${name}.json`), JSON.stringify({ services }));
      expect(await client.reload()).toMatchObject({ faults: [], reloadedKeys: ["services"] });
    }

    expect(held).toHaveLength(1);
    expect(world.stdout).not.toContain("which does not exist");
  });
});
