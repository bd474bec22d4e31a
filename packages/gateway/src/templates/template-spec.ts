/** Parses the value of the `-template` flag. */

/** The operator's settings for one template. */
export interface TemplateSpec {
  readonly source: string;
  readonly target: string;
  /** The command to run after a change, or an empty string for no command. */
  readonly command: string;
}

/**
 * Parses `IN:OUT` or `IN:OUT:COMMAND`. The command may contain colons, and a path may begin with a
 * drive, as in `C:\serf\web.liquid`.
 *
 * @throws {RangeError} if the text is invalid.
 */
export function parseTemplateSpec(text: string): TemplateSpec {
  return parseSpecOn(process.platform, text);
}

/**
 * Parses `source:target[:command]` by the path rules of `platform`. `C:\` starts a path with a
 * drive letter on every platform. `C:/` does so only on Windows; elsewhere its colon is a
 * separator.
 */
export function parseSpecOn(platform: NodeJS.Platform, text: string): TemplateSpec {
  const drive =
    String.raw`(?:\\\\[?.]\\)?[a-zA-Z]:` + (platform === "win32" ? String.raw`[\\/]` : "\\\\");
  const path = `(?:${drive}[^:]*|(?!${drive})[^:]+)`;
  const [, source = "", target = "", command = ""] =
    new RegExp(`^(${path}):(${path})(?::(.*))?$`, "s").exec(text) ?? [];
  if (source === "") {
    // The command may contain a secret, so quote only the leading path.
    const [start = ""] = new RegExp(String.raw`^(?:${drive})?[^\s:;,=]*`).exec(text) ?? [];
    const shown = start === text ? text : `${start}…`;
    throw new RangeError(
      `invalid template ${JSON.stringify(shown)}: expected IN:OUT or IN:OUT:COMMAND`,
    );
  }
  return { source, target, command };
}
