/** What a key rotation needs from the member or agent through which it runs. */
import type { KeyOperation } from "./key-responder.ts";

/** A map in the library, and a record over RPC. */
export type Keyed<Value> = ReadonlyMap<string, Value> | Readonly<Record<string, Value>>;

type Answer =
  | { readonly kind: "ack"; readonly from: string }
  | { readonly kind: "response"; readonly from: string; readonly payload: Uint8Array };

/** The member or agent through which `rotateKey` runs. A HashiCorp Serf agent is enough. */
export interface KeyCluster {
  /** The current member list, including members that have failed or left. */
  members(): Promise<readonly { readonly name: string; readonly status: string }[]>;
  /** The members that were known before a restart, and have not been seen since. */
  missingMembers(): Promise<readonly { readonly name: string }[]>;
  /** Sends a query to all members, and returns its acks and responses. */
  query(query: {
    readonly name: string;
    readonly payload: Uint8Array;
    readonly ack: true;
    readonly timeoutMs: number;
  }): Promise<AsyncIterable<Answer> | Iterable<Answer>>;
  /**
   * Runs a key operation on all members. The result's fields are those of `KeyOutcome`.
   *
   * @param key - in base64, and empty for `list`.
   */
  run(
    operation: KeyOperation,
    key: string,
  ): Promise<{
    readonly memberCount: number;
    readonly responseCount: number;
    readonly errorCount: number;
    readonly keys: Keyed<number>;
    readonly messages: Keyed<string>;
    readonly error?: string;
  }>;
}
