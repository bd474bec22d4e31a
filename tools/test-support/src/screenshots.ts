/**
 * Captures the screenshots for the docs during browser tests. This package's README has the command
 * that regenerates them.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";

const directory = join(import.meta.dirname, "../../../docs/images/");

export async function takeScreenshot(page: Page, name: string): Promise<void> {
  if (process.env["DASHBOARD_PICTURES"] !== "1") return;
  mkdirSync(directory, { recursive: true });
  await page.evaluate("document.activeElement.blur()");
  // Wait for the map's animation to finish.
  await page.waitForTimeout(2_500);
  await page.screenshot({ path: join(directory, name) });
}
