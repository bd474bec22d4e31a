/** Checks a page against WCAG 2.2, levels A and AA. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { AxeResults } from "axe-core";
import type { Page } from "playwright-core";

const source = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/**
 * The CSS selector of the open drawer. Tests that have already checked the rest of the page pass it
 * to `violations`.
 */
export const PANEL = "dialog";

/**
 * The CSS selector of all table rows after the fifth. The check skips these rows, because they have
 * the same markup as the first five.
 */
const MORE_ROWS = "tbody tr:nth-child(n + 6)";

/**
 * Checks a page for accessibility violations.
 *
 * @param part - the CSS selector of the part of the page to check.
 * @returns one line for each violation of WCAG, and each serious violation of a best practice.
 */
export async function violations(page: Page, part = "html"): Promise<readonly string[]> {
  // Load axe-core with `evaluate`, because the page's Content Security Policy would block an
  // injected script tag.
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(source);
  const context = { include: [[part]], exclude: [[MORE_ROWS]] };
  const runOnly = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
  const options = { runOnly, preload: false, resultTypes: ["violations"] };
  const run = `axe.run(${JSON.stringify(context)}, ${JSON.stringify(options)})`;
  const results = (await page.evaluate(run)) as AxeResults;
  return results.violations
    .filter(
      ({ impact, tags }) =>
        !tags.includes("best-practice") || impact === "serious" || impact === "critical",
    )
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 160)}`));
}

/** Returns the contrast ratio of each text field's border, which axe-core does not check. */
export async function fieldContrasts(page: Page): Promise<readonly number[]> {
  const colours = await page.locator("input:not([type=checkbox]), textarea").evaluateAll((all) =>
    all.map((field) => {
      const { backgroundColor, borderTopColor } = getComputedStyle(field);
      return [backgroundColor, borderTopColor];
    }),
  );
  return colours.map((pair) => {
    const values = pair.map((colour) => luminance(colour) + 0.05);
    return Math.max(...values) / Math.min(...values);
  });
}

/** Source: WCAG 2.2, definition of relative luminance. */
function luminance(colour: string): number {
  const [red = 0, green = 0, blue = 0] = (colour.match(/[\d.]+/g) ?? [])
    .map((text) => Number(text) / 255)
    .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
