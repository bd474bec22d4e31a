/** A transport that discards all output. Tests inject input by calling its `handler` directly. */
import type { Transport, TransportHandler } from "../../../src/node/transport/transport.ts";

export class StubTransport implements Transport {
  readonly localEndpoint = { address: "192.0.2.77", port: 77 };
  handler: TransportHandler | undefined;
  closeCount = 0;

  start(handler: TransportHandler): void {
    this.handler = handler;
  }

  sendDatagram(): void {}
  openStream(): void {}
  writeStream(): void {}
  closeStream(): void {}
  resetStream(): void {}

  close(): Promise<void> {
    this.closeCount += 1;
    return Promise.resolve();
  }
}
