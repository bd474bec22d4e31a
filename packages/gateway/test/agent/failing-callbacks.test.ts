/** Vitest also fails these tests if an error is uncaught, which would end an application. */
import { freePort, until } from "@x/test-support";
import { describe, expect, it, vi } from "vitest";
import { failingCallback, startAgent, watchers } from "../support/failing-watchers.ts";

describe.each(watchers)("%s over RPC", (_, watch) => {
  it("warns about a listener's error, notifies the others and does not blame the agent", async () => {
    const { fail, warningCount } = failingCallback();
    const agent = await startAgent("127.0.0.1:0");
    const onMessage = vi.fn<(argument: unknown) => void>();
    const catalogue = await watch(`127.0.0.1:${agent.rpcPort}`, onMessage);
    const listener = vi.fn<(argument: unknown) => void>();
    catalogue.subscribe(fail);
    catalogue.subscribe(listener);

    for (const name of ["web", "db"]) {
      await agent.services.register([{ name, port: 80 }]);
      await until(() => catalogue.service(name) !== undefined);
    }

    expect(fail).toHaveBeenCalled();
    expect(listener.mock.calls).toEqual(fail.mock.calls);
    expect(warningCount()).toBe(fail.mock.calls.length);
    expect(onMessage).not.toHaveBeenCalled();
  });

  it("warns about async callbacks that reject", async () => {
    const { fail, warningCount } = failingCallback();
    const reject: (argument: unknown) => unknown = async (argument) => fail(argument);
    const agent = await startAgent("127.0.0.1:0");
    (await watch(`127.0.0.1:${agent.rpcPort}`, reject)).subscribe(reject);

    await agent.services.register([{ name: "web", port: 80 }]);
    await until(() => warningCount() > 0);
    await agent.close();
    await until(() => fail.mock.calls.some(([argument]) => typeof argument === "string"));

    await expect.poll(() => fail.mock.calls.length - warningCount()).toBe(0);
  });

  it("reconnects to a restarted agent although the message callback throws", async () => {
    const { fail, warningCount } = failingCallback();
    const address = `127.0.0.1:${await freePort()}`;
    const first = await startAgent(address);
    const catalogue = await watch(address, fail);

    await first.close();
    await until(() => fail.mock.calls.length > 0);
    const second = await startAgent(address);
    await second.services.register([{ name: "web", port: 80 }]);

    await expect.poll(() => [...catalogue.serviceNames()]).toEqual(["web"]);
    expect(warningCount()).toBe(fail.mock.calls.length);
  });
});

it("an agent's own catalogue warns about a listener's error, and notifies the others", async () => {
  const { fail, warningCount } = failingCallback();
  const agent = await startAgent("127.0.0.1:0");
  const catalogue = agent.backend.catalogue?.read().catalogue;
  const listener = vi.fn<(argument: unknown) => void>();
  catalogue?.subscribe(fail);
  catalogue?.subscribe(listener);

  await agent.services.register([{ name: "web", port: 80 }]);
  await until(() => warningCount() > 0);

  expect(listener.mock.calls).toEqual(fail.mock.calls);
});
