import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { checkoutOf, documentedVersions } from "@x/test-support";
import { describe, expect, it } from "vitest";

describe.each(documentedVersions())("the examples in the library guide of %s", (version) => {
  it("behave as documented with the packed libraries", async () => {
    const checkout = await checkoutOf(version);
    const directory = join(checkout, "examples", "node-program");
    const programs = readdirSync(directory).filter((name) => !name.startsWith("."));
    const script = join(import.meta.dirname, "try-node-program.mjs");

    const { stdout } = await promisify(execFile)(process.execPath, [script, checkout], {});

    expect(programs.filter((name) => !stdout.includes(`ok: ${name} `))).toEqual([]);
    expect(stdout.match(/: 0 of \d{3,} requests failed/g)).toHaveLength(3);
  }, 600_000);
});
