/**
 * Keeps the keyboard focus from falling back to the top of the page. Browsers drop the focus when
 * its element is removed, moved or disabled, whether by the user's action or by a cluster event.
 */

/**
 * Watches `root` for as long as the page is open. A moved element gets the focus back. Otherwise,
 * the focus goes to the nearest remaining ancestor that has a `tabindex`.
 */
export function keepFocus(root: Element): void {
  /** The focused element, followed by its focusable ancestors. */
  let path: readonly HTMLElement[] = [];
  root.addEventListener("focusin", (event) => {
    path = event
      .composedPath()
      .filter((each) => each instanceof HTMLElement)
      .filter((each) => each === event.target || each.hasAttribute("tabindex"));
  });
  // A removal can also fire this event, so wait until the observer has seen the removal.
  root.addEventListener("focusout", () => {
    setTimeout(() => {
      if (document.activeElement === document.body) path = [];
    });
  });
  new MutationObserver((records) => {
    const [focused] = path;
    if (focused === undefined) return;
    const isDropped =
      document.activeElement === document.body
        ? records.some((record) => affects(record, focused))
        : document.activeElement === focused && focused.matches(":disabled");
    if (!isDropped) return;
    path
      .find((each) => each.isConnected && !each.matches(":disabled"))
      ?.focus({ preventScroll: true });
  }).observe(root, { subtree: true, childList: true, attributeFilter: ["disabled"] });
}

function affects({ removedNodes, target, type }: MutationRecord, element: HTMLElement): boolean {
  if (type === "attributes") return target === element;
  return [...removedNodes].some((node) => node.contains(element));
}
