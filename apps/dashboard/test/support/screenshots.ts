/**
 * Pictures for README and docs, taken where a test has just made something worth showing.
 *
 * The command that takes them anew is in the README of this package.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";

const folder = fileURLToPath(new URL("../../../../docs/images/", import.meta.url));

export async function takeScreenshot(page: Page, name: string): Promise<void> {
  if (process.env["DASHBOARD_PICTURES"] !== "1") return;
  mkdirSync(folder, { recursive: true });
  await page.evaluate("document.activeElement.blur()");
  // Dots are on their way for a moment.
  await page.waitForTimeout(2_500);
  await page.screenshot({ path: join(folder, name) });
}
