/**
 * Alive messages that only repeat what we know. In a large cluster most messages are of this kind, so they are
 * recognised without decoding them.
 *
 * Source: behaviour specification §3.1.
 */
import type { CoreContext } from "../core-context.ts";
import { knownRow } from "../streams/known-record.ts";
import { MessageType, type AliveMessage } from "../wire/index.ts";
import { RecordLayout } from "../wire/record-layout.ts";

/** Recognises repeated news. */
export class Repetitions {
  readonly #context: CoreContext;
  readonly #layout = new RecordLayout();
  readonly #mayPassOver: boolean;

  constructor(context: CoreContext) {
    this.#context = context;
    const { allowedNetworks, protocolVersion } = context.options;
    // With these options the meaning of a message depends on more than its bytes.
    this.#mayPassOver = allowedNetworks.length === 0 && protocolVersion > 1;
  }

  /**
   * Whether an encoded message is an alive message that repeats what we know about a live member. Such a
   * message need not be decoded.
   */
  isRepeated(bytes: Uint8Array, start: number, end: number): boolean {
    if (bytes[start] !== MessageType.alive || !this.#mayPassOver) return false;
    if (!this.#layout.readAlive(bytes, start + 1, end)) return false;
    const { nameEnd, nameStart } = this.#layout;
    const key = this.#context.table.findEncoded(bytes, nameStart, nameEnd);
    if (key === undefined) return false;
    return knownRow(this.#layout, key, this.#context) !== undefined;
  }

  /** Whether an alive claim is old or repeats what we know. Most claims in a push/pull do; this is quick. */
  isOldOrRepeated(row: number, claim: AliveMessage): boolean {
    const { options, table } = this.#context;
    if (claim.incarnation > table.incarnation(row) || claim.node === options.name) return false;
    const record = table.record(row);
    return record.port === claim.port && record.hasAddress(claim.address);
  }
}
