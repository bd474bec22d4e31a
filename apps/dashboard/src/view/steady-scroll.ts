/** Scroll anchoring for changes that browsers do not compensate for, such as a change of width. */
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";

const SECTIONS = ".service, .overview > .panel, .chart";
/** How long after its last movement the pointer may be about to click. */
const AIMING_MS = 2_000;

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

/**
 * A hook that keeps the member table under a moving or pressed pointer when the headline or the
 * cards above it change their height. A resting pointer does not count, because the page would
 * scroll a new failure out of view.
 */
export function useSteadyTable(): void {
  const aimsUntilMs = useRef(-Infinity);
  useLayoutEffect(() => {
    const note = ({ buttons, timeStamp }: PointerEvent): void => {
      aimsUntilMs.current = buttons === 0 ? timeStamp + AIMING_MS : Infinity;
    };
    const types = ["pointermove", "pointerdown", "pointerup", "pointercancel"] as const;
    for (const type of types) addEventListener(type, note);
    return () => {
      for (const type of types) removeEventListener(type, note);
    };
  }, []);
  // This runs while rendering, and so measures the old layout.
  const isAiming = performance.now() < aimsUntilMs.current;
  const table = isAiming ? document.querySelector(".table-box:hover") : null;
  const top = table?.getBoundingClientRect().top ?? 0;
  useLayoutEffect(() => {
    const shiftPx = table?.isConnected === true ? table.getBoundingClientRect().top - top : 0;
    if (shiftPx !== 0) scrollBy(0, shiftPx);
  });
}

function focusedPart(): Element | null {
  return document.activeElement?.closest("main *") ?? null;
}

function isOnScreen(element: Element): boolean {
  const { top, bottom } = element.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}
