import type { Broadcast, FinishReason } from "../../src/index.ts";

/**
 * Creates a payload of the given length. Its first byte is `mark`, which identifies it in tests.
 */
export function payloadOf(lengthBytes: number, mark = 0): Uint8Array {
  const payload = new Uint8Array(lengthBytes);
  if (lengthBytes > 0) payload[0] = mark & 0xff;
  return payload;
}

/**
 * Creates broadcasts that have a label. Each call to a broadcast's `finished` callback appends the
 * label and the reason to `ends`.
 */
export class BroadcastFactory {
  readonly ends: string[] = [];
  readonly #labels = new Map<Uint8Array, string>();

  rumour(
    label: string,
    lengthBytes: number,
    kind: Pick<Broadcast, "key" | "invalidates"> = {},
  ): Broadcast {
    const payload = payloadOf(lengthBytes);
    this.#labels.set(payload, label);
    return {
      payload,
      ...kind,
      finished: (reason: FinishReason): void => {
        this.ends.push(`${label} ${reason}`);
      },
    };
  }

  /** Returns the label of the broadcast that each payload belongs to. */
  labels(payloads: readonly Uint8Array[]): string[] {
    return payloads.map((payload) => this.#labels.get(payload) ?? "unknown");
  }
}
