/** The DNS server. Each input is sent over both UDP and TCP. */
import { decode, encode } from "dns-packet";
import { allTargets } from "../fuzz/all-targets.ts";
import { populate } from "./cluster-view.ts";
import { DatagramClient, exchange } from "./sockets.ts";
import { PORTS } from "./subject-agent.ts";
import type { Surface } from "./surface.ts";

/** No input asks for this name, so the response to a barrier query is recognisable. */
const BARRIER = encode({ questions: [{ name: "barrier.node.serf", type: "A" }] });
const isBarrier = (response: Buffer): boolean => response.includes("barrier");

function outcomeOf(response: Buffer): unknown {
  const packet = decode(response);
  for (const record of [...(packet.answers ?? []), ...(packet.authorities ?? [])]) {
    // The serial number is the current time.
    if (record.type === "SOA") record.data.serial = 0;
  }
  return packet;
}

export function dnsSurface(): Surface {
  const corpus = allTargets.dns.recorded();
  return {
    isEncrypted: true,
    families: [() => corpus],
    success: /target:"web-1/,
    treatmentOf: () => "read",
    async open() {
      await populate();
      const client = new DatagramClient(PORTS.dns, (response) => [response]);
      const send = async (bytes: Uint8Array) => {
        await client.send(bytes, BARRIER, isBarrier);
        const udp = client.take().filter((response) => !isBarrier(response));
        const length = Uint8Array.of(bytes.length >> 8, bytes.length);
        const framed = await exchange(PORTS.dns, Buffer.concat([length, bytes]), "half-close");
        return { udp, tcp: framed.length === 0 ? [] : [framed.subarray(2)] };
      };
      return {
        send,
        async observe(bytes) {
          const { udp, tcp } = await send(bytes);
          return { udp: udp.map(outcomeOf), tcp: tcp.map(outcomeOf) };
        },
        close: () => client.close(),
      };
    },
  };
}
