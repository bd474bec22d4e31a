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
  ptr(bytes: Uint8Array): number;
  CString: new (address: number) => object;
}

const SIGNATURES = {
  execv: { args: ["ptr", "ptr"], returns: "i32" },
  fcntl: { args: ["i32", "i32", "i32"], returns: "i32" },
  getauxval: { args: ["u64"], returns: "ptr" },
  madvise: { args: ["u64", "u64", "i32"], returns: "i32" },
  memcpy: { args: ["u64", "ptr", "u64"], returns: "u64" },
  setenv: { args: ["ptr", "ptr", "i32"], returns: "i32" },
};

/** The C library functions that the standalone binary calls. */
interface Libc {
  /**
   * Replaces this process with a program. Returns only on failure.
   *
   * @param args - the addresses of the arguments, followed by 0.
   */
  execv(path: Uint8Array, args: BigUint64Array): number;
  /** Controls a file descriptor. Returns -1 on failure. */
  fcntl(descriptor: number, command: number, argument: number): number;
  /** Returns an address from the auxiliary vector, or `null` if the entry is missing. */
  getauxval(type: bigint): number | null;
  /** Sets a variable in the environment that `execv` passes on. Returns -1 on failure. */
  setenv(name: Uint8Array, value: Uint8Array, overwrite: 0 | 1): number;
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

/** Returns the address of the first byte, which is valid for as long as `bytes` is reachable. */
export function addressOf(bytes: Uint8Array): bigint {
  return BigInt(ffi().ptr(bytes));
}

/** Reads the NUL-terminated string at an address. */
export function stringAt(address: number): string {
  return String(new (ffi().CString)(address));
}

function open(): Libc {
  return ffi().dlopen("libc.so.6", SIGNATURES).symbols as Libc;
}

function ffi(): BunFfi {
  return process.getBuiltinModule("bun:ffi") as unknown as BunFfi;
}
