/** Formats system errors with the operating system's wording, as HashiCorp Serf does. */

const ERRNO_MESSAGES: Readonly<Record<string, string>> = {
  ENOENT: "no such file or directory",
  EACCES: "permission denied",
  EISDIR: "is a directory",
  ENOTDIR: "not a directory",
  EEXIST: "file exists",
  ENOSPC: "no space left on device",
  EROFS: "read-only file system",
  EMFILE: "too many open files",
  EADDRINUSE: "address already in use",
  EADDRNOTAVAIL: "cannot assign requested address",
  ECONNRESET: "connection reset by peer",
  EPIPE: "broken pipe",
  ETIMEDOUT: "connection timed out",
};

/**
 * Returns only the description of a system error, such as `no space left on device`, without Node's
 * code and syscall. For any other error, returns its message.
 */
export function errnoText(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === undefined) return message;
  const known = ERRNO_MESSAGES[code];
  if (known !== undefined) return known;
  // Extract the description from Node's message, which has the form
  // `EDQUOT: disk quota exceeded, write`.
  return /^[A-Z0-9]+: ([^,]+),/.exec(message)?.[1] ?? message;
}
