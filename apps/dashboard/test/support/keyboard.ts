/** Inspects the keyboard focus. */
import type { Page } from "playwright-core";

/** An upper bound on the number of tab stops on a page. */
const TAB_STOP_LIMIT = 150;

interface Focus {
  /** The element's label, or an empty string if the focus is on no element. */
  readonly name: string;
  /** Whether the element has a focus ring, and is on the screen and not covered. */
  readonly isVisible: boolean;
}

export function focusOf(page: Page): Promise<Focus> {
  return page.evaluate(() => {
    const element = document.activeElement;
    if (element === null || element === document.body) return { name: "", isVisible: false };
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const x = (Math.max(left, 0) + Math.min(right, innerWidth)) / 2;
    const y = (Math.max(top, 0) + Math.min(bottom, innerHeight)) / 2;
    const title = document.getElementById(element.getAttribute("aria-labelledby") ?? "");
    const name = element.getAttribute("aria-label") ?? (title ?? element).textContent?.trim();
    return {
      name: name || element.tagName,
      isVisible:
        element.contains(document.elementFromPoint(x, y)) &&
        getComputedStyle(element).outlineStyle !== "none",
    };
  });
}

/** Presses Tab until the focus comes back to an element, and returns each stop on the way. */
export async function tabStops(page: Page): Promise<readonly Focus[]> {
  const stops: Focus[] = [];
  const seen = await page.evaluateHandle(() => new Set<Element | null>());
  while (stops.length < TAB_STOP_LIMIT) {
    await page.keyboard.press("Tab");
    const focus = await focusOf(page);
    // The focus leaves the page when it wraps around from the last tab stop to the first.
    if (focus.name === "") continue;
    if (await seen.evaluate((set) => set.size === set.add(document.activeElement).size))
      return stops;
    stops.push(focus);
  }
  throw new Error(`Tab never came back: ${stops.map(({ name }) => name).join(", ")}`);
}
