/** The panels that open from the top bar or with a keyboard shortcut. */
export type PanelKind = "event" | "query" | "keys" | "doctor" | "log" | "help";

/** Identifies what the side panel shows: one member's details, or one of the other panels. */
export type Side =
  | { readonly kind: "member"; readonly name: string }
  | { readonly kind: PanelKind };
