/**
 * Debounces presses, so that a double click, a second tap or a second Enter neither repeats an
 * action, nor confirms it, nor presses whatever the first press has put in its place.
 */

const REPEAT_MS = 1_000;
/** How far from the first tap a second one can land. */
const TAP_RADIUS_PX = 20;
/** The parts of the page that act on the cluster. Elsewhere, as on the map, a repeat is intended. */
const GUARDED = ".drawer, .rotation-outcome";
/** Controls that only change what is shown or entered. */
const EXEMPT = "input, label, summary, [aria-pressed]";

interface Press {
  /** Enter on a button, or in a field of its form, also causes a click. Its `detail` is 0. */
  readonly click: MouseEvent;
  /** The time of the press itself, which a busy page handles much later. */
  readonly atMs: number;
  readonly isGuarded: boolean;
  /** Where Enter has left the focus, such as in the form that it has opened. */
  focused?: Element | null;
}

/** Watches `root` for as long as the page is open. */
export function ignoreRepeatedPresses(root: HTMLElement): void {
  let last: Press | undefined;
  /** When Enter went down, while it is down. In a field, its click only has the time of handling. */
  let enterMs: number | undefined;
  const handleClick = (click: MouseEvent): void => {
    const target = click.target as Element;
    if (target.closest(EXEMPT) !== null) return;
    const isGuarded = target.closest(GUARDED) !== null;
    const atMs = (click.detail === 0 ? enterMs : undefined) ?? click.timeStamp;
    const press = { click, atMs, isGuarded };
    if (last !== undefined && (isGuarded || last.isGuarded) && isRepeat(press, last)) {
      click.preventDefault();
      click.stopPropagation();
    } else last = press;
  };
  root.addEventListener("click", handleClick, { capture: true });
  // A changed form is a new request.
  root.addEventListener("input", () => (last = undefined));
  root.addEventListener("keyup", ({ key }) => {
    enterMs = undefined;
    if (key === "Enter" && last?.click.detail === 0) last.focused ??= document.activeElement;
  });
  root.addEventListener("keydown", (event) => {
    const { key, repeat, target, timeStamp } = event;
    enterMs = key === "Enter" ? timeStamp : undefined;
    if (repeat && key === "Enter" && !(target instanceof HTMLTextAreaElement))
      event.preventDefault();
  });
}

function isRepeat({ click, atMs }: Press, last: Press): boolean {
  const { click: first, focused } = last;
  if (click.detail > 1) return true;
  if (atMs - last.atMs >= REPEAT_MS) return false;
  if (click.target === first.target) return true;
  if (click.detail === 0) return document.activeElement === focused;
  const distancePx = Math.hypot(click.clientX - first.clientX, click.clientY - first.clientY);
  return first.detail > 0 && distancePx <= TAP_RADIUS_PX;
}
