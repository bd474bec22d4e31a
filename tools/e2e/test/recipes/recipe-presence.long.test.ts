import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { freePort, waitTimeoutMs } from "@x/test-support";
import { expect, it, onTestFinished } from "vitest";
import { recipes, ServerGroup } from "@x/test-support/recipe-cluster";

const soon = { timeout: waitTimeoutMs, interval: 100 };

it("every server knows who is connected where, through a crash, restarts and a stop", async () => {
  const servers = new ServerGroup();
  onTestFinished(() => servers.close());
  const seeds: string[] = [];
  const plan = async (name: string) => {
    const [bind, port] = [`127.0.0.1:${await freePort()}`, String(await freePort())];
    const url = `http://127.0.0.1:${port}/`;
    seeds.push(bind);
    return {
      start: () =>
        servers.start(process.execPath, [
          `${recipes}/presence/presence.mjs`,
          name,
          bind,
          port,
          ...seeds,
        ]),
      view: () => fetch(url).then((response) => response.json(), String),
      async connect(user: string): Promise<IncomingMessage> {
        const [response] = (await once(get(url + user), "response")) as [IncomingMessage];
        return response.on("error", () => {});
      },
    };
  };
  const [a, b, c] = [await plan("a"), await plan("b"), await plan("c")];
  const agree = async (viewers: readonly (typeof a)[], expected: object): Promise<void> => {
    for (const { view } of viewers) await expect.poll(view, soon).toEqual(expected);
  };
  const [first, second, third] = [a.start(), b.start(), c.start()];
  await agree([a, b, c], { a: [], b: [], c: [] });

  const [alice, dave] = [await a.connect("alice"), await a.connect("dave")];
  await Promise.all([b.connect("bob"), c.connect("carol")]);
  await agree([a, b, c], { a: ["alice", "dave"], b: ["bob"], c: ["carol"] });

  // This restart is over before the failure is detected.
  dave.destroy();
  await second.kill("SIGKILL");
  b.start();
  await agree([a, b, c], { a: ["alice"], b: [], c: ["carol"] });

  await third.kill("SIGKILL");
  await agree([a, b], { a: ["alice"], b: [] });
  c.start();
  await agree([a, b, c], { a: ["alice"], b: [], c: [] });

  // Reading fails if the connection is cut instead of ended.
  const received = text(alice);
  expect(await first.kill("SIGTERM")).toBe(0);
  expect(await received).toBe("data: a\n\n");
  await agree([b, c], { b: [], c: [] });
});
