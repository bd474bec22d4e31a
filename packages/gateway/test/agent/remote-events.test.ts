import type { RpcClient } from "@x/agent/rpc-client";
import { expect, it } from "vitest";
import { isNoRoom } from "../../src/agent/gateway-agent.ts";
import { RemoteEvents } from "../../src/agent/remote-events.ts";

it("refuses events while the agent leaves earlier ones waiting, and takes them again afterwards", async () => {
  let makeRoom = (): void => {};
  const room = new Promise<void>((resolve) => (makeRoom = resolve));
  const client = { userEvent: () => room, closed: new Promise(() => {}) } as unknown as RpcClient;
  const events = new RemoteEvents(() => Promise.resolve(client));
  const send = () => events.send(["deploy", new Uint8Array(), { coalesce: false }], undefined);
  const errors: unknown[] = [];

  await expect
    .poll(
      () => {
        send().catch((error: unknown) => errors.push(error));
        return errors.some(isNoRoom);
      },
      { timeout: 30_000 },
    )
    .toBe(true);
  makeRoom();

  await expect.poll(() => send().then(() => "sent")).toBe("sent");
});
