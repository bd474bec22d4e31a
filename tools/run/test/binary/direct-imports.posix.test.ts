import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { withDirectImports } from "../../binary/direct-imports.mjs";

const FILES = {
  "index.ts": [
    'export { a, type T, b as c } from "./inner.ts";',
    'export { join } from "node:path";',
    'export * from "./rest.ts";',
  ].join("\n"),
  "inner.ts": 'export {\n  a,\n  original as b,\n} from "./leaf.ts";\nexport type T = 1;',
  "leaf.ts": "export const a = 1;\nexport const original = 2;",
};

function rewritten(source: string): string {
  const directory = mkdtempSync(join(tmpdir(), "direct-imports-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries({ ...FILES, "main.ts": source }))
    writeFileSync(join(directory, name), text);
  const entryPoints = new Map([["@x/package", join(directory, "index.ts")]]);
  return withDirectImports(join(directory, "main.ts"), entryPoints);
}

describe("withDirectImports", () => {
  it.each([
    ["a", 'import { a as a } from "./leaf.ts";'],
    ["c as d", 'import { original as d } from "./leaf.ts";'],
    ["type T", 'import type { T as T } from "./inner.ts";'],
    ["join", 'import { join as join } from "./index.ts";'],
    ["fromRest", 'import { fromRest as fromRest } from "./index.ts";'],
  ])("imports %s from the last module that is known to export it", (binding, expected) => {
    expect(rewritten(`import { ${binding} } from "@x/package";`)).toBe(expected);
  });

  it("keeps line numbers and imports of other packages", () => {
    const source = 'import {\n  a,\n  c,\n} from "./index.ts";\nimport { z } from "zod";';

    expect(rewritten(source).split("\n")[4]).toBe('import { z } from "zod";');
  });
});
