/** The panels that have a button in the top bar or a key. */
export type PanelKind = "event" | "query" | "keys" | "doctor" | "log" | "help";

/** The content of the side panel. */
export type Side =
  | { readonly kind: "member"; readonly name: string }
  | { readonly kind: PanelKind };
