/** Aggregates the responses to one key query, counting as HashiCorp Serf does. */
import { WireError } from "@x/swim/wire";
import type { KeyResponseMessage } from "../wire/message.ts";
import { attempt, decodeMessageOf } from "../wire/message-codec.ts";

/** The message for a member that did not respond. Rotations recognise it, also over RPC. */
export const NO_RESPONSE = "No answer in time";

/** The aggregated responses to a key operation. */
export interface KeyOutcome {
  /**
   * Messages by member name: the error or notice that the member returned, or a note that the
   * member did not respond. Members that succeeded without a notice have no entry.
   */
  readonly messages: ReadonlyMap<string, string>;
  /**
   * Maps each base64 key to the number of members that have it installed. Only `list` fills this
   * in.
   */
  readonly keys: ReadonlyMap<string, number>;
  /**
   * Maps each base64 key to the number of members that use it as their primary key, which encrypts
   * outgoing messages. Only meaningful for `list`.
   */
  readonly primaryKeys: ReadonlyMap<string, number>;
  /**
   * The number of live members when the query was sent, which is the number of responses expected.
   */
  readonly memberCount: number;
  readonly errorCount: number;
  readonly responseCount: number;
  /**
   * The error in HashiCorp Serf's wording, such as `2/3 nodes reported failure`. Absent if all
   * members succeeded.
   */
  readonly error?: string;
}

export class KeyTally {
  readonly #memberCount: number;
  readonly #messages = new Map<string, string>();
  readonly #keys = new Map<string, number>();
  readonly #primaryKeys = new Map<string, number>();
  #errorCount = 0;
  #responseCount = 0;

  constructor(memberCount: number) {
    this.#memberCount = memberCount;
  }

  get isComplete(): boolean {
    return this.#responseCount >= this.#memberCount;
  }

  /** @returns the decoded response, or `undefined` if it is invalid. */
  count(from: string, payload: Uint8Array): KeyResponseMessage | undefined {
    this.#responseCount += 1;
    const response = attempt(() => decodeMessageOf("key-response", payload));
    if (response instanceof WireError) {
      this.#errorCount += 1;
      this.#messages.set(from, `Invalid key query response: ${response.message}`);
      return undefined;
    }
    const { result, message, keys, primaryKey } = response;
    if (!result) this.#errorCount += 1;
    if (!result || message !== "") this.#messages.set(from, message);
    for (const key of keys ?? []) increment(this.#keys, key);
    increment(this.#primaryKeys, primaryKey);
    return response;
  }

  outcome(nonResponders: readonly string[] = []): KeyOutcome {
    for (const name of nonResponders) this.#messages.set(name, NO_RESPONSE);
    const memberCount = this.#memberCount;
    const errorCount = this.#errorCount;
    const responseCount = this.#responseCount;
    const outcome = {
      messages: this.#messages,
      keys: this.#keys,
      primaryKeys: this.#primaryKeys,
      memberCount,
      errorCount,
      responseCount,
    };
    if (errorCount > 0) {
      return { ...outcome, error: `${errorCount}/${memberCount} nodes reported failure` };
    }
    if (responseCount !== memberCount) {
      return { ...outcome, error: `${responseCount}/${memberCount} nodes reported success` };
    }
    return outcome;
  }
}

function increment(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
