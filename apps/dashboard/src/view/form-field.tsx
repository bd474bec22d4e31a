/** The fields of the forms that send events and queries. */
import type { ComponentChild } from "preact";

/** The field `name`, with which the browser submits no form while it is blank. */
export function NameField({ example }: { readonly example: string }): ComponentChild {
  return (
    <label>
      Name
      <input
        data-first
        required
        name="name"
        pattern=".*\S.*"
        title="A name must not be blank."
        placeholder={example}
        autocapitalize="off"
      />
    </label>
  );
}

/**
 * Returns a field of a submitted form. Forms that run handlers read their fields this way, because
 * a component's state can lag behind the last keystrokes before Enter.
 */
export function fieldOf({ currentTarget }: Event, name: string): HTMLInputElement {
  return (currentTarget as HTMLFormElement).elements.namedItem(name) as HTMLInputElement;
}
