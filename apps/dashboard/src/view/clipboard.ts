/** Copies text to the clipboard, and returns whether that succeeded. Requires a user gesture. */
export async function copyText(text: string): Promise<boolean> {
  // The Clipboard API exists only with HTTPS or on localhost, and even there it can be denied.
  if (!isSecureContext) return copyByCommand(text);
  return navigator.clipboard.writeText(text).then(
    () => true,
    () => copyByCommand(text),
  );
}

function copyByCommand(text: string): boolean {
  const focused = document.activeElement;
  const field = document.body.appendChild(document.createElement("textarea"));
  field.className = "visually-hidden";
  field.readOnly = true;
  field.value = text;
  field.focus({ preventScroll: true });
  field.select();
  // oxlint-disable-next-line typescript/no-deprecated -- Nothing replaces it over plain HTTP.
  const isCopied = document.execCommand("copy");
  field.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return isCopied;
}
