/** Runs axe-core accessibility checks on a page. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { AxeResults } from "axe-core";
import type { Page } from "playwright-core";

const source = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/**
 * The CSS selector of the open drawer. Tests that have already checked the rest of the page pass it
 * to `seriousFindings`.
 */
export const PANEL = "[role=dialog]";

/**
 * The CSS selector of all table rows after the fifth. The check skips these rows, because they have
 * the same markup as the first five.
 */
const MORE_ROWS = "tbody tr:nth-child(n + 6)";

/**
 * Checks a page for accessibility violations.
 *
 * @param part - the CSS selector of the part of the page to check.
 * @returns one line for each serious or critical violation.
 */
export async function seriousFindings(page: Page, part = "html"): Promise<readonly string[]> {
  // Load axe-core with `evaluate`, because the page's Content Security Policy would block an
  // injected script tag.
  await page.evaluate(source);
  const context = { include: [[part]], exclude: [[MORE_ROWS]] };
  const options = { preload: false, resultTypes: ["violations"] };
  const run = `axe.run(${JSON.stringify(context)}, ${JSON.stringify(options)})`;
  const results = (await page.evaluate(run)) as AxeResults;
  return results.violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 160)}`));
}
