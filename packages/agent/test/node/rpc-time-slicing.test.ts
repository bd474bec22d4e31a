import { encode } from "@msgpack/msgpack";
import { expect, it } from "vitest";
import { startRpcServer } from "../../src/rpc/server/session/rpc-server.ts";
import { RawRpcClient } from "../support/raw-rpc-client.ts";
import { ScriptedBackend } from "../support/scripted-backend.ts";

it("lets timers run between slow commands, and responds to every command sent before a half-close", async () => {
  const backend = new ScriptedBackend();
  const order: string[] = [];
  backend.script = {
    ...backend.script,
    userEvent() {
      if (order.length === 0) setTimeout(() => order.push("timer"));
      order.push("command");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
    },
  };
  await using server = await startRpcServer({ host: "127.0.0.1", port: 0, backend });
  const client = await RawRpcClient.open(server.address.port);
  const values = [1, 2, 3, 4, 5].flatMap((Seq) => [{ Command: "event", Seq }, { Name: "slow" }]);

  client.socket.end(Buffer.concat(values.map((value) => encode(value))));
  await client.receive(6);

  expect(order).toHaveLength(6);
  expect(order.at(-1)).toBe("command");
});
