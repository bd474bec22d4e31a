import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** A TCP proxy that makes an agent appear to hang, on all connections, at a chosen request. */
export class StallingProxy implements AsyncDisposable {
  /** The number of writes that clients have made. */
  requestCount = 0;
  /** Resolves when the stall begins. */
  readonly stalled: Promise<void>;
  #onStall = (): void => {};
  #held: (() => void)[] | undefined;
  readonly #sockets: Socket[] = [];
  readonly #server = createServer({ allowHalfOpen: true });

  private constructor(target: string, stallsAt: number) {
    this.stalled = new Promise((resolve) => (this.#onStall = resolve));
    this.#server.on("connection", (client) => {
      const agent = connect(Number(target.split(":")[1]), "127.0.0.1");
      client.on("data", () => ++this.requestCount === stallsAt && this.stall());
      this.#forward(client, agent);
      this.#forward(agent, client);
    });
  }

  /** @param stallsAt - the first request that the agent does not receive, counted from 1. */
  static async start(target: string, stallsAt = Infinity): Promise<StallingProxy> {
    const proxy = new StallingProxy(target, stallsAt);
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    return proxy;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get isStalled(): boolean {
    return this.#held !== undefined;
  }

  stall(): void {
    this.#held ??= [];
    this.#onStall();
  }

  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const action of held) action();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await once(this.#server.close(), "close");
  }

  #forward(from: Socket, to: Socket): void {
    const unlessStalled = (action: () => void): unknown => this.#held?.push(action) ?? action();
    this.#sockets.push(from);
    from.on("data", (bytes) => unlessStalled(() => to.write(bytes)));
    from.on("end", () => unlessStalled(() => to.end()));
    from.on("error", () => to.destroy());
  }
}
