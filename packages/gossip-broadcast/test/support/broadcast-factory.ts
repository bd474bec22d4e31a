import type { Broadcast, FinishReason } from "../../src/index.ts";

/** Creates a payload whose first byte, if it has one, is the identifying `mark`. */
export function payloadOf(lengthBytes: number, mark = 0): Uint8Array {
  const payload = new Uint8Array(lengthBytes);
  if (lengthBytes > 0) payload[0] = mark & 0xff;
  return payload;
}

/** Creates labelled broadcasts, and records the order and reasons of their `finished` calls. */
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

  /** Maps payloads back to their labels. */
  labels(payloads: readonly Uint8Array[]): string[] {
    return payloads.map((payload) => this.#labels.get(payload) ?? "unknown");
  }
}
