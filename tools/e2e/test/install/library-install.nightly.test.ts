import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { downloadEnv } from "@x/test-support";
import { describe, expect, it } from "vitest";

const root = fileURLToPath(new URL("../../../../", import.meta.url));
const directory = join(root, "examples", "node-program");

describe("the examples in docs/guides/libraries.md", () => {
  const programs = readdirSync(directory).filter((name) => !name.startsWith("."));

  it("behave as documented with the packed libraries", async () => {
    const script = join(import.meta.dirname, "try-node-program.mjs");

    const { stdout } = await promisify(execFile)(process.execPath, [script], {
      env: downloadEnv(),
    });

    expect(programs.filter((name) => !stdout.includes(`ok: ${name} `))).toEqual([]);
    expect(stdout.match(/: 0 of \d{3,} requests failed/g)).toHaveLength(3);
  }, 600_000);
});
