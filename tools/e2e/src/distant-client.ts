/**
 * An HTTP client that meets a load balancer as real users do: with keep-alive, POSTs and a round
 * trip of 40 ms. A request that is on its way when the server closes the idle connection is lost,
 * which hardly ever happens over loopback. A proxy would retry a failed GET, and so hide the failure.
 */
import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { text } from "node:stream/consumers";

const ONE_WAY_MS = 20;
const TIMEOUT_MS = 20_000;

export class DistantClient implements Disposable {
  readonly #agent: Agent;
  readonly #relay: Server;

  private constructor(relay: Server, keepAlive: boolean) {
    this.#relay = relay;
    this.#agent = new Agent({ keepAlive });
  }

  /** Starts a local relay that delays all traffic to and from the server. */
  static async open(host: string, port: number, { keepAlive = true } = {}): Promise<DistantClient> {
    const relay = createServer({ allowHalfOpen: true, noDelay: true }, (near) => {
      const far = connect({ host, port, allowHalfOpen: true, noDelay: true });
      forwardLate(near, far);
      forwardLate(far, near);
    });
    await once(relay.listen(0, "127.0.0.1").unref(), "listening");
    return new DistantClient(relay, keepAlive);
  }

  /** Sends a POST, and returns the response's status and body, or the error. */
  async post(path = "/"): Promise<string> {
    const { port } = this.#relay.address() as AddressInfo;
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const options = { host: "127.0.0.1", port, path, method: "POST", agent: this.#agent, signal };
    try {
      const [response] = (await once(request(options).end("x"), "response")) as [IncomingMessage];
      return `${response.statusCode} ${await text(response)}`;
    } catch (error) {
      return String(error);
    }
  }

  /** Sends a request every `intervalMs` while `action` runs, and returns those that failed. */
  async failuresDuring(intervalMs: number, action: () => Promise<unknown>): Promise<string[]> {
    const results = [this.post()];
    const timer = setInterval(() => results.push(this.post()), intervalMs);
    await action().finally(() => clearInterval(timer));
    return (await Promise.all(results)).filter((result) => !result.startsWith("200 "));
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
    this.#relay.close();
  }
}

function forwardLate(from: Socket, to: Socket): void {
  from.on("data", (bytes) => setTimeout(() => to.writable && to.write(bytes), ONE_WAY_MS));
  // The client sees a reset or a refusal as a connection that closes without a response.
  for (const event of ["end", "error"])
    from.on(event, () => setTimeout(() => to.end(), ONE_WAY_MS));
}
