/** A web server in the test's own process, which can be made to fail in several ways. */
import { createServer, type Server } from "node:http";
import { freePort } from "@x/test-support";

/** An HTTP server that responds to every request with the server's name. */
export class WebService {
  readonly port: number;
  /** The HTTP status to respond with. Set it to 0 to make requests hang. */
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

  /** Starts listening. May be called again after `close`. */
  listen(): Promise<void> {
    return new Promise((resolve) => this.#server.listen(this.port, this.#host, resolve));
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
