import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ourProgram } from "@x/test-support/programs";

/**
 * Serf must not keep files, such as a compile cache, in the system's temporary directory, because
 * other users can write to that directory.
 */
it.each([
  ["a command", ["members", "-rpc-addr=127.0.0.1:1"]],
  ["an agent", ["agent", "-bind=127.0.0.1:", "-rpc-addr=127.0.0.1:0", "-join=127.0.0.1:1"]],
])("%s leaves no files in the temporary directory", (_, given) => {
  const directory = mkdtempSync(join(tmpdir(), "serf-temporary-"));
  try {
    const { executable, words } = ourProgram();
    const { NODE_COMPILE_CACHE: _cache, ...rest } = process.env;
    const env = { ...rest, TMPDIR: directory, TEMP: directory, TMP: directory };

    const { status } = spawnSync(executable, [...words, ...given], { env, timeout: 60_000 });

    expect(status).toBe(1);
    expect(readdirSync(directory)).toEqual([]);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
