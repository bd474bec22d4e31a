/**
 * Measures the cost of a datagram round trip through the driver and kernel, without any protocol.
 */
import { bench, describe } from "vitest";
import { NodeDriver } from "../src/node/driver/node-driver.ts";
import { SocketTransport } from "../src/node/transport/socket-transport.ts";
import { StubCore } from "../test/node/support/stub-core.ts";

const ROUND_TRIPS = 1_000;
const payload = new Uint8Array(300);

async function drive(core: StubCore): Promise<NodeDriver<string, string>> {
  const transport = await SocketTransport.bind({ bindAddress: "127.0.0.1", bindPort: 0 });
  return new NodeDriver(core, transport);
}

const [asking, answering] = [new StubCore(), new StubCore()];
const asker = await drive(asking);
const answerer = await drive(answering);

describe("1,000 datagram round trips of 300 bytes on loopback, one process", () => {
  for (const windowSize of [1, 32]) {
    bench(`${windowSize} under way at a time`, () => roundTrips(windowSize));
  }

  function roundTrips(windowSize: number): Promise<void> {
    const send = (core: StubCore, { localEndpoint: target }: NodeDriver<string, string>): void =>
      core.want({ kind: "send-datagram", target, bytes: payload });
    answering.onInput = () => {
      answering.datagrams.length = 0;
      send(answering, asker);
    };
    return new Promise((resolve) => {
      let [sentCount, heardCount] = [windowSize, 0];
      asking.onInput = () => {
        asking.datagrams.length = 0;
        heardCount += 1;
        if (heardCount === ROUND_TRIPS) resolve();
        if (sentCount === ROUND_TRIPS) return;
        sentCount += 1;
        send(asking, answerer);
      };
      asker.call(() => {
        for (let count = 0; count < windowSize; count += 1) send(asking, answerer);
      });
    });
  }
});
