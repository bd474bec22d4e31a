/** `serf.keys.rotate()` on real loopback sockets, with real keyring files. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SerfError } from "@x/serf";
import { type RunningSerf, startSerf, type StartSerfOptions } from "@x/serf/node";
import { startSerfThread } from "@x/serf/thread";
import { until } from "@x/test-support";
import { afterEach, beforeEach, expect, it } from "vitest";

const OLD = Buffer.alloc(32, 1).toString("base64");
const OTHER = Buffer.alloc(32, 2).toString("base64");
const running: RunningSerf[] = [];
let directory = "";

beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "keyrings-"))));
afterEach(async () => {
  await Promise.all(running.splice(0).map((serf) => serf.close()));
  rmSync(directory, { recursive: true });
});

function keyringFile(name: string, ...keys: string[]): StartSerfOptions {
  writeFileSync(join(directory, name), JSON.stringify(keys));
  return { keyringPath: join(directory, name) };
}

const savedKeys = (name: string): unknown =>
  JSON.parse(readFileSync(join(directory, name), "utf8"));

/** Starts `seed` with a keyring file, and `app` with the given keys. */
async function pair(
  keys: StartSerfOptions,
  start = startSerf,
): Promise<[RunningSerf, RunningSerf]> {
  const bind = "127.0.0.1:0";
  const seed = await start({ name: "seed", bind, ...keyringFile("seed", OLD) });
  running.push(seed);
  const seeds = [`127.0.0.1:${seed.localMember.endpoint.port}`];
  const app = await startSerf({ name: "app", bind, join: seeds, ...keys });
  running.push(app);
  await until(() => seed.members.length === 2);
  return [seed, app];
}

it.each(Object.entries({ startSerf, startSerfThread }))(
  "leaves only the new key, with %s",
  async (_, start) => {
    const [seed] = await pair(keyringFile("app", OLD, OTHER), start);

    const { key, ...rest } = await seed.keys.rotate();

    expect(rest).toEqual({ memberCount: 2, leftMembers: [] });
    expect([savedKeys("seed"), savedKeys("app")]).toEqual([[key], [key]]);
  },
);

it.each(Object.entries({ startSerf, startSerfThread }))(
  "asks about a member that has left, and accepts the answer, with %s",
  async (_, start) => {
    const [seed, app] = await pair(keyringFile("app", OLD), start);
    await app.leave();
    await until(() => seed.members.some(({ status }) => status === "left"));

    const error: unknown = await seed.keys.rotate().catch((thrown: unknown) => thrown);

    if (!(error instanceof SerfError)) expect.fail("the rotation did not stop");
    expect(error.doubts).toEqual({ assumeKeyring: [], assumeGone: ["app"] });
    expect(savedKeys("seed")).toEqual([OLD]);
    await app.close();
    expect(await seed.keys.rotate(error.doubts)).toMatchObject({ leftMembers: ["app"] });
  },
);

it("stops for an application without a keyring file, which a plain install does not mention", async () => {
  const [seed] = await pair({ encryptKey: OLD });

  await expect(seed.keys.rotate()).rejects.toMatchObject({
    code: "rotation-stopped",
    message: expect.stringContaining("app (no keyring file") as string,
  });
  expect(savedKeys("seed")).toEqual([OLD]);
  expect((await seed.keys.install(OTHER)).messages).toEqual(new Map());
});

it("hides its own query from the application, but not other `serf.version` queries", async () => {
  const [seed, app] = await pair(keyringFile("app", OLD));
  const events = app.events();

  await seed.keys.rotate();
  seed.query("serf.version");

  for await (const event of events) {
    if (event.kind !== "query") continue;
    return expect([event.name, event.payload.length]).toEqual(["serf.version", 0]);
  }
  expect.unreachable("the query did not arrive");
});

it("rejects with the reason of an aborted signal", async () => {
  const [seed] = await pair(keyringFile("app", OLD));

  await expect(seed.keys.rotate({ signal: AbortSignal.abort("enough") })).rejects.toBe("enough");
  expect(savedKeys("seed")).toEqual([OLD]);
});
