/** Puts agents on one machine into several sites, by delaying the UDP packets between the sites. */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer, type Server } from "node:net";
import { pipeline } from "node:stream";
import { freePort } from "@x/test-support";

const HOST = "127.0.0.1";

export class DelayingProxy {
  readonly #rttMs: number;
  /** The sockets at each agent's advertised address, by the port that the agent binds. */
  readonly #fronts = new Map<number, { site: string; udp: Socket; tcp: Server }>();

  constructor(rttMs: number) {
    this.#rttMs = rttMs;
  }

  /** Returns the port that a new agent must bind, and the address that it must advertise. */
  async add(site: string): Promise<{ readonly bindPort: number; readonly advertise: string }> {
    const [bindPort, port] = [await freePort(), await freePort()];
    const udp = createSocket("udp4", (packet, { port: from }) => {
      // The packet leaves from its sender's advertised address, so the reply is delayed too.
      const forward = (): void => this.#fronts.get(from)?.udp.send(packet, bindPort, HOST);
      if (this.#fronts.get(from)?.site === site) forward();
      else setTimeout(forward, this.#rttMs / 2);
    });
    // An error, such as a dead agent, reaches the client as a closed connection.
    const tcp = createServer((client) =>
      pipeline(client, connect(bindPort, HOST), client, () => client.destroy()),
    );
    this.#fronts.set(bindPort, { site, udp, tcp });
    await Promise.all([
      once(udp.bind(port, HOST), "listening"),
      once(tcp.listen(port, HOST), "listening"),
    ]);
    return { bindPort, advertise: `${HOST}:${port}` };
  }

  close(): void {
    for (const { udp, tcp } of this.#fronts.values()) for (const each of [udp, tcp]) each.close();
    this.#fronts.clear();
  }
}
