/** The encoded answer to `stats`. Monitoring asks for it again and again, and it rarely changes. */
import { commandCodecs } from "../../codec/command.ts";
import { encodeValue } from "../../codec/record-codec.ts";
import type { BackendStats } from "../backend/rpc-backend.ts";

/** Stores one encoded body. Callers must not modify it. */
export class StatsBody {
  #stats: BackendStats | undefined;
  #encoded: Uint8Array = new Uint8Array();

  encoded(stats: BackendStats): Uint8Array {
    if (this.#stats === undefined || !isSame(this.#stats, stats, isSameGroup)) {
      this.#encoded = encodeValue(commandCodecs.stats.response, stats);
      // A copy, since a backend may return the same object with other values.
      this.#stats = structuredClone(stats);
    }
    return this.#encoded;
  }
}

type Table<Value> = Readonly<Record<string, Value>>;

function isSameGroup(a: Table<string>, b: Table<string>): boolean {
  return isSame(a, b, Object.is);
}

function isSame<Value>(
  a: Table<Value>,
  b: Table<Value>,
  isSameValue: (a: Value, b: Value) => boolean,
): boolean {
  const keys = Object.keys(a);
  if (keys.length !== Object.keys(b).length) return false;
  return keys.every((key) => b[key] !== undefined && isSameValue(a[key] as Value, b[key]));
}
