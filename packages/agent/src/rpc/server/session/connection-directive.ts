/** What an `RpcConnection` asks its driver to do. Read next: `rpc-connection.ts`. */
import type { QueryEvent } from "@x/serf";
import type { LogLevel } from "../../../log/log-level.ts";
import type { QueryRequest } from "../../commands/command.ts";
import type { AgentRequest } from "../requests/request-runner.ts";
import type { Access } from "../requests/services-token-access.ts";
import type { QueryStream } from "../streams/query-stream.ts";

/**
 * An action that an `RpcConnection` asks its I/O driver to perform. For each `run`, `respond` or
 * `query` directive, the driver must call `RpcConnection.reply` exactly once.
 */
export type ConnectionDirective =
  | {
      readonly kind: "run";
      readonly seq: bigint;
      readonly request: AgentRequest;
      readonly access: Access;
    }
  | {
      readonly kind: "respond";
      readonly seq: bigint;
      readonly event: QueryEvent;
      readonly payload: Uint8Array;
    }
  | {
      readonly kind: "query";
      readonly seq: bigint;
      readonly request: QueryRequest;
      /**
       * Carries the members' acks and responses to the client. The driver opens it after it has
       * replied to the `query` command.
       */
      readonly stream: QueryStream;
    }
  /** Closes the socket. If `when` is `flushed`, the queued responses are sent first. */
  | { readonly kind: "close"; readonly when: "flushed" | "now" }
  | { readonly kind: "log"; readonly level: LogLevel; readonly text: string }
  | { readonly kind: "count-command" };
