import { decodeMulti, encode } from "@msgpack/msgpack";
import { Authenticator } from "../../src/rpc/server/session/authenticator.ts";
import { defaultConnectionLimits } from "../../src/rpc/server/streams/connection-limits.ts";
import type { ConnectionLimits } from "../../src/rpc/server/streams/connection-limits.ts";
import { RpcConnection } from "../../src/rpc/server/session/rpc-connection.ts";
import type { ConnectionDirective } from "../../src/rpc/server/session/connection-directive.ts";
import type { WireValue } from "./raw-rpc-client.ts";

/** Drives an `RpcConnection` with a virtual clock. */
export class ConnectionHarness {
  readonly connection: RpcConnection;
  nowMs = 0;
  logRing: string[] = [];

  constructor(
    options: { readonly authKey?: string; readonly limits?: Partial<ConnectionLimits> } = {},
  ) {
    this.connection = new RpcConnection({
      client: "127.0.0.1:50000",
      auth: new Authenticator(options.authKey ?? ""),
      limits: { ...defaultConnectionLimits, ...options.limits },
      recentLogLines: () => this.logRing,
      nowMs: this.nowMs,
    });
  }

  /**
   * Encodes the values with a third-party msgpack codec, and passes them to the connection as one
   * TCP segment.
   */
  send(...values: unknown[]): void {
    this.sendBytes(Buffer.concat(values.map((value) => encode(value, { useBigInt64: true }))));
  }

  sendBytes(bytes: Uint8Array): void {
    this.connection.handleBytes(new Uint8Array(bytes), this.nowMs);
  }

  shake(): this {
    this.send({ Command: "handshake", Seq: 0 }, { Version: 1 });
    this.takeValues();
    this.takeDirectives();
    return this;
  }

  /** Removes all pending output frames from the connection, and returns their decoded values. */
  takeValues(): WireValue[] {
    const values: WireValue[] = [];
    for (;;) {
      const frame = this.connection.takeFrame(this.nowMs);
      if (frame === undefined) return values;
      for (const value of decodeMulti(frame)) values.push(value as WireValue);
    }
  }

  takeErrors(): unknown[] {
    return this.takeValues().map((value) => value["Error"]);
  }

  takeDirectives(): readonly ConnectionDirective[] {
    return this.connection.takeDirectives();
  }

  /**
   * Removes and returns the connection's pending directives, except for the `count-command` metrics
   * directive that every command produces.
   */
  takeActions(): ConnectionDirective[] {
    return this.takeDirectives().filter(({ kind }) => kind !== "count-command");
  }

  passMs(durationMs: number): void {
    this.nowMs += durationMs;
    this.connection.handleTimeout(this.nowMs);
  }
}
