/**
 * Encodes and decodes push/pull messages: a header, one record for each member that the sender knows, and
 * the state of the layer above.
 *
 * Source: wire specification §11.2, §13.
 */
import { WireError } from "./errors.ts";
import { MessageType, type PushPullMessage, type PushPullNode } from "./message.ts";
import { rawBytes, uint16, uint32, versions } from "./message-codec.ts";
import { checkPushPullNode } from "./message-validation.ts";
import type { MsgpackReader } from "./msgpack-reader.ts";
import type { MsgpackWriter } from "./msgpack-writer.ts";
import { flag, record, signed, text, unsigned } from "./record-format.ts";
import type { WireLimits } from "./wire-limits.ts";

const count = unsigned(Number.MAX_SAFE_INTEGER);

const header = record<{ nodeCount: number; userStateBytes: number; isJoin: boolean }>({
  nodeCount: ["Nodes", count],
  userStateBytes: ["UserStateLen", count],
  isJoin: ["Join", flag],
});

const member = record<PushPullNode>({
  name: ["Name", text],
  address: ["Addr", rawBytes],
  port: ["Port", uint16],
  meta: ["Meta", rawBytes],
  incarnation: ["Incarnation", uint32],
  state: ["State", signed(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)],
  versions: ["Vsn", versions],
});

/**
 * Encodes a push/pull message.
 *
 * In the reference, lengths and states are signed numbers, and its versions write them in two forms. All
 * members read both forms. We write the unsigned one, which is never longer.
 *
 * @returns bytes that never change, possibly a view into shared memory.
 */
export function encodePushPull(message: PushPullMessage, writer: MsgpackWriter): Uint8Array {
  const { encodedNodes, isJoin, nodes, userState } = message;
  const nodeCount = nodes.length + (encodedNodes?.count ?? 0);
  writer.reset();
  writer.writeByte(MessageType.pushPull);
  header.write(writer, { nodeCount, userStateBytes: userState.length, isJoin });
  for (const node of nodes) member.write(writer, node);
  if (encodedNodes !== undefined) writer.writeBytes(encodedNodes.bytes);
  writer.writeBytes(userState);
  return writer.finish();
}

/** A push/pull message whose records are still arriving: first the header, then the members. */
export class PushPullDecoder {
  readonly #limits: WireLimits;
  readonly #nodes: PushPullNode[] = [];
  #hasHeader = false;
  #isJoin = false;
  /** How many members have not arrived yet. */
  #missingNodes = 0;
  #userStateBytes = 0;
  #usedBytes = 0;
  #rejectedNodeCount = 0;

  constructor(limits: WireLimits) {
    this.#limits = limits;
  }

  /** Whether the next part is a record: the header or a member. Otherwise it is the user state. */
  get wantsRecord(): boolean {
    return !this.#hasHeader || this.#missingNodes > 0;
  }

  /** Whether the header has arrived, so that the next record is a member. */
  get hasHeader(): boolean {
    return this.#hasHeader;
  }

  /** How many bytes of user state the header announced. */
  get userStateBytes(): number {
    return this.#userStateBytes;
  }

  /** How many members were skipped because their records are invalid. */
  get rejectedNodeCount(): number {
    return this.#rejectedNodeCount;
  }

  /** @throws {WireError} `too-large` if the records so far and `waitingBytes` more are above the limit. */
  checkSize(waitingBytes: number): void {
    if (this.#usedBytes + waitingBytes > this.#limits.pushPullBytes) {
      throw new WireError(
        "too-large",
        `a push-pull has more than ${this.#limits.pushPullBytes} bytes`,
      );
    }
  }

  /** @throws {WireError} for a header beyond the limits, or a record that cannot be decoded. */
  readRecord(reader: MsgpackReader, recordBytes: number): void {
    this.#usedBytes += recordBytes;
    if (this.#hasHeader) this.#readNode(reader);
    else this.#readHeader(reader);
  }

  /** The complete message. Call it when `wantsRecord` is false. */
  finish(userState: Uint8Array): PushPullMessage {
    return { kind: "push-pull", isJoin: this.#isJoin, nodes: this.#nodes, userState };
  }

  #readHeader(reader: MsgpackReader): void {
    const { isJoin, nodeCount, userStateBytes: announcedBytes } = header.read(reader);
    this.#isJoin = isJoin;
    this.#missingNodes = nodeCount;
    this.#userStateBytes = announcedBytes;
    const { pushPullNodes, userStateBytes } = this.#limits;
    if (this.#missingNodes > pushPullNodes) {
      throw new WireError("too-many", `a push-pull has more than ${pushPullNodes} members`);
    }
    if (this.#userStateBytes > userStateBytes) {
      throw new WireError(
        "too-large",
        `a push-pull has more than ${userStateBytes} bytes of user state`,
      );
    }
    this.#hasHeader = true;
  }

  #readNode(reader: MsgpackReader): void {
    this.#missingNodes -= 1;
    const node = member.read(reader);
    try {
      checkPushPullNode(node, this.#limits);
    } catch (error) {
      // Skip only this member, and use the others.
      if (!(error instanceof WireError)) throw error;
      this.#rejectedNodeCount += 1;
      return;
    }
    this.#nodes.push(node);
  }
}
