/**
 * Measures the cost of a UDP round trip through `NodeDriver` and the kernel. The cores are stubs,
 * so no protocol code runs.
 */
import { test } from "vitest";
import { NodeDriver } from "../src/node/driver/node-driver.ts";
import { SocketTransport } from "../src/node/transport/socket-transport.ts";
import { StubCore } from "../test/node/harness/stub-core.ts";

const ROUND_TRIPS = 1_000;
const payload = new Uint8Array(300);

async function drive(core: StubCore): Promise<NodeDriver<string, string>> {
  const transport = await SocketTransport.bind({ bindAddress: "127.0.0.1", bindPort: 0 });
  return new NodeDriver(core, transport);
}

const [clientCore, serverCore] = [new StubCore(), new StubCore()];
const client = await drive(clientCore);
const server = await drive(serverCore);

test("1,000 datagram round trips of 300 bytes on loopback, one process", async ({ bench }) => {
  for (const windowSize of [1, 32]) {
    await bench(`${windowSize} under way at a time`, () => roundTrips(windowSize)).run();
  }

  function roundTrips(windowSize: number): Promise<void> {
    const send = (core: StubCore, { localEndpoint: target }: NodeDriver<string, string>): void =>
      core.want({ kind: "send-datagram", target, bytes: payload });
    serverCore.onInput = () => {
      serverCore.datagrams.length = 0;
      send(serverCore, client);
    };
    return new Promise((resolve) => {
      let [sentCount, receivedCount] = [windowSize, 0];
      clientCore.onInput = () => {
        clientCore.datagrams.length = 0;
        receivedCount += 1;
        if (receivedCount === ROUND_TRIPS) resolve();
        if (sentCount === ROUND_TRIPS) return;
        sentCount += 1;
        send(clientCore, server);
      };
      client.call(() => {
        for (let count = 0; count < windowSize; count += 1) send(clientCore, server);
      });
    });
  }
});
