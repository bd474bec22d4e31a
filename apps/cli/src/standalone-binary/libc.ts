/**
 * FFI bindings to the C library, for operations that Bun has no API for.
 *
 * Source: Bun's documentation, "FFI".
 */

/** A C function signature, using Bun's names for C types. */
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

/** The C library functions that the standalone binary calls. */
interface Libc {
  /**
   * Copies bytes to an address in this process.
   *
   * @returns the address.
   */
  memcpy(target: bigint, source: Uint8Array, byteCount: number): bigint;
  /**
   * Tells the kernel how to treat a range of memory, for example that it may release the pages.
   *
   * @returns 0 on success, or -1 on failure.
   */
  madvise(start: bigint, byteCount: bigint, advice: number): number;
}

let opened: Libc | undefined;

/**
 * Loads the C library on first use.
 *
 * @throws unless the process runs in Bun on Linux with glibc.
 */
export function libc(): Libc {
  opened ??= open();
  return opened;
}

function open(): Libc {
  const ffi = process.getBuiltinModule("bun:ffi") as unknown as BunFfi;
  return ffi.dlopen("libc.so.6", SIGNATURES).symbols as Libc;
}
