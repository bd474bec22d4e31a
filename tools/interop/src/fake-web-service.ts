/** A web server in the test's own process, which can be made to fail in several ways. */
import { createServer, type Server } from "node:http";
import { freePort } from "@x/test-support";

/** Answers every request with its name. */
export class WebService {
  readonly port: number;
  /** The status of its answers; 0 = it never answers. */
  status = 200;
  readonly #host: string;
  readonly #server: Server;

  private constructor(name: string, host: string, port: number) {
    this.port = port;
    this.#host = host;
    this.#server = createServer((_, response) => {
      if (this.status !== 0) response.writeHead(this.status).end(name);
    });
  }

  static async start(name: string, host = "127.0.0.1"): Promise<WebService> {
    const service = new WebService(name, host, await freePort());
    await service.listen();
    return service;
  }

  /** Starts it again after `close`. */
  listen(): Promise<void> {
    return new Promise((resolve) => this.#server.listen(this.port, this.#host, resolve));
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
