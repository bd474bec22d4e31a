/** Reads the file that a flag names, or standard input, up to a size limit. */

/** The size limit for a secret file, which is ample for any base64 key. */
const SECRET_LIMIT_BYTES = 4096;

/**
 * Reads a whole file, or standard input, up to a size limit.
 *
 * @param path - the file's path, or `-` for standard input.
 * @throws if the read fails or the input exceeds `limitBytes`.
 */
export async function readInputFile(path: string, limitBytes: number): Promise<Uint8Array> {
  // Load `node:fs` lazily, because a static import would slow down the start of every command.
  const { createReadStream } = process.getBuiltinModule("node:fs");
  const stream: AsyncIterable<Buffer> = path === "-" ? process.stdin : createReadStream(path);
  const chunks: Buffer[] = [];
  let byteCount = 0;
  for await (const chunk of stream) {
    byteCount += chunk.length;
    if (byteCount > limitBytes) {
      const name = path === "-" ? "standard input" : path;
      throw new Error(`${name} exceeds the limit of ${limitBytes} bytes`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * Whether a flag's value refers to a secret instead of containing it: `@PATH` for a file, or `-`
 * for standard input.
 */
export function isSecretSource(value: string): boolean {
  return value === "-" || value.startsWith("@");
}

/**
 * Resolves a flag's value to a key or token, reading it from a file or standard input if necessary.
 *
 * @param value - the secret itself, `@PATH`, or `-` for standard input.
 * @param readFile - reads a file. Default: `readInputFile`.
 * @param what - what to call the secret in the error message about an empty file.
 * @returns the secret. If it was read from a file or standard input, surrounding whitespace is
 *   trimmed.
 * @throws if the file cannot be read, is empty, or is neither UTF-8 nor UTF-16.
 */
export async function readSecret(
  value: string,
  readFile: (path: string, limitBytes: number) => Promise<Uint8Array> = readInputFile,
  what = "key",
): Promise<string> {
  if (!isSecretSource(value)) return value;
  const path = value === "-" ? value : value.slice(1);
  const source = path === "-" ? "standard input" : path;
  const bytes = await readFile(path, SECRET_LIMIT_BYTES);
  // Load the decoder lazily, because a static import would slow down the start of every command.
  const { decodeText } = await import("@x/swim/text/internal");
  const { text, invalidLine } = decodeText(bytes);
  if (invalidLine !== undefined) {
    throw new Error(`${source}, line ${invalidLine}, is not valid UTF-8`);
  }
  if (text.trim() === "") throw new Error(`${source} contains no ${what}`);
  return text.trim();
}
