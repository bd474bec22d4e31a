/**
 * Executes the standalone binary again, in the same process.
 *
 * Bun's `process.execve` would close inherited file descriptors, and corrupt the arguments and
 * variables that are not valid UTF-8. This module calls the C library instead.
 *
 * Source: exec(3); getauxval(3); fcntl(2), `F_SETFD`; proc(5), `cmdline` and `fd`.
 */
import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync } from "node:fs";
import { addressOf, libc, stringAt } from "./libc.ts";

const F_SETFD = 2;
const FD_CLOEXEC = 1;
const AT_EXECFN = 31n;

/** The arguments for `execv`. This reference keeps them from being collected before that call. */
let commandLine: Uint8Array;

/**
 * Starts this program from the beginning, with additional environment variables. It keeps its PID,
 * arguments and inherited file descriptors. Returns only if that is impossible.
 */
export function executeAgain(variables: readonly (readonly [string, string])[]): void {
  try {
    const system = libc();
    commandLine = readFileSync("/proc/self/cmdline");
    const args = argumentAddresses(commandLine);
    const descriptors = inheritedDescriptors();
    // Without a variable, the new process would execute itself again, and so on for ever.
    for (const [name, value] of variables)
      if (system.setenv(cString(name), cString(value), 1) !== 0) return;
    // Bun has marked them close-on-exec, but an argument such as `/dev/fd/63` may refer to one.
    for (const descriptor of descriptors) system.fcntl(descriptor, F_SETFD, 0);
    system.execv(cString(startedPath()), args);
    for (const descriptor of descriptors) system.fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  } catch {
    // The FFI call fails without glibc, or if the system forbids code that is generated at run
    // time. The program then carries on as it is.
  }
}

/** Returns the path that started this process. If that is a symbolic link, it names the process. */
function startedPath(): string {
  const address = libc().getauxval(AT_EXECFN);
  const path = address === null ? "" : stringAt(address);
  return existsSync(path) && realpathSync(path) === process.execPath ? path : process.execPath;
}

/** Returns the address of each NUL-terminated argument, followed by 0. */
function argumentAddresses(bytes: Uint8Array): BigUint64Array {
  const base = addressOf(bytes);
  const addresses: bigint[] = [];
  for (let offset = 0; offset < bytes.length; offset += 1)
    if (offset === 0 || bytes[offset - 1] === 0) addresses.push(base + BigInt(offset));
  return BigUint64Array.from([...addresses, 0n]);
}

/** Lists the open descriptors, except the standard streams and those of Bun's event loop. */
function inheritedDescriptors(): readonly number[] {
  const descriptors = readdirSync("/proc/self/fd").map(Number);
  return descriptors.filter((descriptor) => {
    try {
      return (
        descriptor > 2 && !readlinkSync(`/proc/self/fd/${descriptor}`).startsWith("anon_inode:")
      );
    } catch {
      // This descriptor was that of the directory listing itself.
      return false;
    }
  });
}

function cString(text: string): Uint8Array {
  return Buffer.from(`${text}\0`);
}
