/** The panels that open from the top bar or with a keyboard shortcut. */
export type PanelKind = "event" | "query" | "keys" | "doctor" | "log" | "help";

/** The content of the side panel. */
export type Side =
  | { readonly kind: "member"; readonly name: string }
  | { readonly kind: PanelKind };
