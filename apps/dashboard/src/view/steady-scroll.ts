/** Scroll anchoring for changes that browsers do not compensate for, such as a change of width. */
import { useLayoutEffect, useMemo } from "preact/hooks";

const SECTIONS = ".service, .overview > .panel, .chart";

/**
 * A hook that keeps what the user is looking at in the same place on the screen when `layout`
 * changes. A row then stays under the pointer while the page makes room for that member's panel.
 */
export function useSteadyScroll(layout: string): void {
  // This runs while rendering, and so measures the old layout.
  const before = useMemo(() => {
    const focused = focusedPart();
    const candidates = [
      focused,
      document.querySelector("tr.chosen"),
      ...(scrollY > 0 ? document.querySelectorAll(SECTIONS) : []),
    ];
    const anchor = candidates.filter((each) => each !== null).find(isOnScreen);
    return { focused, anchor, top: anchor?.getBoundingClientRect().top ?? 0 };
  }, [layout]);
  useLayoutEffect(() => {
    const { anchor, focused, top } = before;
    if (anchor?.isConnected === true) scrollBy(0, anchor.getBoundingClientRect().top - top);
    // A closing panel returns the focus to the page, where it must be visible.
    if (focused === null) focusedPart()?.scrollIntoView({ block: "nearest" });
  }, [before]);
}

function focusedPart(): Element | null {
  return document.activeElement?.closest("main *") ?? null;
}

function isOnScreen(element: Element): boolean {
  const { top, bottom } = element.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}
