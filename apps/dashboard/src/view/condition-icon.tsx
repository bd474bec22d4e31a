/** Shows a member's condition as an icon and a label, since colour alone is not accessible. */
import type { ComponentChild } from "preact";
import { type Condition, conditionLabels } from "../model/member-view.ts";

const SHAPES: Readonly<Record<Condition, ComponentChild>> = {
  alive: <circle cx="8" cy="8" r="4.5" fill="currentColor" />,
  suspect: <circle cx="8" cy="8" r="4.5" fill="none" stroke="currentColor" stroke-width="2.2" />,
  failed: <path d="M4 4l8 8M12 4l-8 8" stroke="currentColor" stroke-width="2.4" />,
  missing: (
    <circle
      cx="8"
      cy="8"
      r="5"
      fill="none"
      stroke="currentColor"
      stroke-width="2"
      stroke-dasharray="2.6"
    />
  ),
  leaving: <circle cx="8" cy="8" r="3.5" fill="none" stroke="currentColor" stroke-width="1.5" />,
  left: <circle cx="8" cy="8" r="2.5" fill="currentColor" />,
};

/** Renders the icon for a member's condition, in the style of the symbols on the latency map. */
export function ConditionIcon({ condition }: { readonly condition: Condition }): ComponentChild {
  return (
    <svg class={`sign sign-${condition}`} viewBox="0 0 16 16" aria-hidden="true">
      {SHAPES[condition]}
    </svg>
  );
}

/** Renders the condition's icon followed by its label. */
export function ConditionText({ condition }: { readonly condition: Condition }): ComponentChild {
  return (
    <span class={`condition condition-${condition}`}>
      <ConditionIcon condition={condition} />
      {conditionLabels[condition]}
    </span>
  );
}
