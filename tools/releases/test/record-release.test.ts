import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { recordRelease } from "../src/record-release.ts";

const FILES = {
  "tsconfig.base.json": "{}",
  "packages/pool/package.json": JSON.stringify({
    name: "@x/pool",
    exports: { ".": { "@x/source": "index.ts" }, "./internal": { "@x/source": "internal.ts" } },
  }),
  "packages/pool/index.ts": 'export { open, PoolError } from "./pool.ts";',
  "packages/pool/internal.ts":
    'export type { Lease, Lease as Loan, Options, Pool, PoolError, Stats, Unused } from "./pool.ts";',
  "packages/pool/pool.ts": `
    export interface Options { size: number }
    export interface Lease { id: number }
    export interface Stats { count: number }
    export interface Unused { id: number }
    export declare class Pool {
      take(): Lease;
      /** @internal */
      stats(): Stats;
    }
    export declare class PoolError extends Error {}
    export declare function open(options: Options): Pool;`,
};

it("records every internal name of the types that a public signature leads to, and no others", () => {
  const checkout = mkdtempSync(join(tmpdir(), "record-release-"));
  onTestFinished(() => rmSync(checkout, { recursive: true }));
  for (const path of ["apps", "packages/pool"])
    mkdirSync(join(checkout, path), { recursive: true });
  for (const [path, text] of Object.entries(FILES)) writeFileSync(join(checkout, path), text);

  expect(recordRelease(checkout).filter((line) => line.startsWith("@x/pool/internal"))).toEqual([
    "@x/pool/internal\ttype Lease",
    "@x/pool/internal\ttype Loan",
    "@x/pool/internal\ttype Options",
    "@x/pool/internal\ttype Pool",
    "@x/pool/internal\ttype PoolError",
  ]);
});
