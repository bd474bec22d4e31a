/**
 * Functions of the system's C library, for tasks that Bun does not support otherwise.
 *
 * Source: Bun's documentation, "FFI".
 */

/** The parameters and the result of a function, with Bun's names for C types. */
interface Signature {
  readonly args: readonly string[];
  readonly returns: string;
}

/** The part of `bun:ffi` that is used. */
interface BunFfi {
  dlopen(
    library: string,
    symbols: Readonly<Record<string, Signature>>,
  ): { readonly symbols: unknown };
}

const SIGNATURES = {
  madvise: { args: ["u64", "u64", "i32"], returns: "i32" },
  memcpy: { args: ["u64", "ptr", "u64"], returns: "u64" },
};

/** The functions that the program calls. */
export interface Libc {
  /** Copies bytes to an address in this process. @returns the address. */
  memcpy(target: bigint, source: Uint8Array, byteCount: number): bigint;
  /** @returns 0, or -1 if the system refuses. */
  madvise(start: bigint, byteCount: bigint, advice: number): number;
}

let opened: Libc | undefined;

/** @throws outside Bun, and on systems other than Linux with the GNU C library. */
export function libc(): Libc {
  opened ??= open();
  return opened;
}

function open(): Libc {
  const ffi = process.getBuiltinModule("bun:ffi") as unknown as BunFfi;
  return ffi.dlopen("libc.so.6", SIGNATURES).symbols as Libc;
}
