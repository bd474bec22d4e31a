/** The panels that open from the top bar or with a keyboard shortcut. */
export const PANEL_KINDS = ["event", "query", "keys", "doctor", "log", "help"] as const;

export type PanelKind = (typeof PANEL_KINDS)[number];

/** Identifies what the side panel shows: one member's details, or one of the other panels. */
export type Side = (
  | { readonly kind: "member"; readonly name: string }
  | { readonly kind: PanelKind }
) & {
  /** Set if a URL opened the panel, which must then perform no action until the user asks. */
  readonly isFromUrl?: boolean;
};
