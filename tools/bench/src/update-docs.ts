/**
 * Writes measured figures into pages of the manual.
 *
 * A page marks the place with two comments: `figures: NAME` before it, and `/figures` after it. All
 * text outside of them is written by hand.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { format } from "oxfmt";

/** The folder of the repository. */
export const root = fileURLToPath(new URL("../../../", import.meta.url));

/** The name of a marked place → the Markdown that belongs there. */
export type Blocks = Readonly<Record<string, string>>;

const END = "<!-- /figures -->";

/**
 * @returns the page with new text at the marked places.
 * @throws {Error} if a place is not marked.
 */
export function withBlocks(page: string, blocks: Blocks): string {
  return Object.entries(blocks).reduce((text, [name, block]) => {
    const mark = `<!-- figures: ${name} -->`;
    const start = text.indexOf(mark);
    const end = text.indexOf(END, start);
    if (start < 0 || end < 0 || text.lastIndexOf("<!-- figures: ", end) !== start) {
      throw new Error(`the page needs the lines ${mark} and ${END}`);
    }
    return `${text.slice(0, start)}${mark}\n\n${block.trim()}\n\n${text.slice(end)}`;
  }, page);
}

/**
 * @param path - from the root of the repository.
 * @returns the page as `writeBlocks` would write it.
 */
export async function filledPage(path: string, blocks: Blocks): Promise<string> {
  const filepath = join(root, path);
  const text = withBlocks(readFileSync(filepath, "utf8"), blocks);
  return (await format(filepath, text)).code;
}

/** @param path - from the root of the repository. */
export async function writeBlocks(path: string, blocks: Blocks): Promise<void> {
  writeFileSync(join(root, path), await filledPage(path, blocks));
}

/** A table whose first row is its head. All columns but the first are aligned to the right. */
export function table([head = [], ...body]: readonly (readonly string[])[]): string {
  const rule = head.map((_, column) => (column === 0 ? "---" : "---:"));
  return [head, rule, ...body].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/** A number with three significant digits, or all digits before the point. */
export function formatNumber(value: number): string {
  const rounded = value >= 100 ? Math.round(value) : Number(value.toPrecision(3));
  return rounded.toLocaleString("en-US", { maximumFractionDigits: 6 });
}

/** The processors, memory and Node of this machine. */
export function machine(): string {
  const memory = Math.round(totalmem() / 2 ** 30);
  const model = cpus()[0]?.model ?? "unknown processor";
  return `${cpus().length} × ${model}, ${memory} GiB, Node ${process.versions.node}`;
}

/** The date in UTC. */
export function today(): string {
  return new Date().toISOString().slice(0, 10);
}
