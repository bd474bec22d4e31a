/** What an `RpcConnection` asks its driver to do. Read next: `rpc-connection.ts`. */
import type { QueryEvent } from "@x/serf";
import type { LogLevel } from "../../../log/log-level.ts";
import type { QueryRequest } from "../../commands/command.ts";
import type { AgentRequest } from "../requests/request-runner.ts";
import type { Access } from "../requests/services-token-access.ts";
import type { QueryStream } from "../streams/query-stream.ts";

/** A task for the driver. Each of the first three must be answered once with `reply`. */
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
      /** Receives the answers after the query has started and the command was answered. */
      readonly stream: QueryStream;
    }
  /** `flushed`: after all frames were taken. */
  | { readonly kind: "close"; readonly when: "flushed" | "now" }
  | { readonly kind: "log"; readonly level: LogLevel; readonly text: string }
  | { readonly kind: "count-command" };
