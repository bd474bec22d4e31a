/**
 * Returns a field of a submitted form. Forms that run handlers read their fields this way, because
 * a component's state can lag behind the last keystrokes before Enter.
 */
export function fieldOf({ currentTarget }: Event, name: string): HTMLInputElement {
  return (currentTarget as HTMLFormElement).elements.namedItem(name) as HTMLInputElement;
}
