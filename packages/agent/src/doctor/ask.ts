/** How the doctor sends queries, through its agent. */
import type { RpcAnswer } from "../rpc/client/client-records.ts";

/** A query to the cluster. */
export interface AskedQuery {
  readonly name: string;
  readonly payload?: Uint8Array;
  readonly ack?: boolean;
  readonly relayFactor?: number;
  readonly filterTags?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

/** Sends a query. Its answers come until its deadline, or until they are no longer read. */
export type Ask = (query: AskedQuery) => AsyncIterable<RpcAnswer> & { close(): unknown };
