/** Runs axe-core accessibility checks on a page. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { AxeResults } from "axe-core";
import type { Page } from "playwright-core";

const source = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Selector for the open drawer, for tests that have already checked the rest of the page. */
export const PANEL = "[role=dialog]";

/** Rows after the fifth are skipped because they all have the same markup. */
const MORE_ROWS = "tbody tr:nth-child(n + 6)";

/**
 * @param part - a selector.
 * @returns serious and critical findings, one line each.
 */
export async function seriousFindings(page: Page, part = "html"): Promise<readonly string[]> {
  // Inject through the debugger, because the page's Content Security Policy blocks other scripts.
  await page.evaluate(source);
  const context = { include: [[part]], exclude: [[MORE_ROWS]] };
  const options = { preload: false, resultTypes: ["violations"] };
  const run = `axe.run(${JSON.stringify(context)}, ${JSON.stringify(options)})`;
  const results = (await page.evaluate(run)) as AxeResults;
  return results.violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 160)}`));
}
