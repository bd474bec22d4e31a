/** Shows the result of an action beside its button. */
import type { ComponentChild } from "preact";
import type { ActionState } from "./action-state.ts";

export function ActionResult({ state }: { readonly state: ActionState }): ComponentChild {
  return (
    <p class={`note note-${state.kind}`} role="status">
      {state.kind === "running" && "Working …"}
      {(state.kind === "done" || state.kind === "failed") && state.text}
    </p>
  );
}
