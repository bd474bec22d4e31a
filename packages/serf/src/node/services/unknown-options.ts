/** Option validation for the calls in which any ignored option is likely to be a mistake. */
import {
  type ArgumentKind,
  argumentKinds,
  checkArgument,
  checkOptions,
} from "../../core/arguments.ts";

/**
 * Like `checkOptions`, but warns about every unknown option instead of only about likely typos.
 *
 * @param unsupported - matches the unknown options that are too dangerous to ignore.
 * @throws {TypeError} if an option has the wrong type or is unsupported.
 */
export function checkAllOptions(
  call: string,
  options: object,
  kinds: Readonly<Record<string, ArgumentKind>>,
  unsupported?: RegExp,
): void {
  checkArgument(`argument "options" of ${call}`, options, argumentKinds.record);
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  const known = entries.filter(([name]) => Object.hasOwn(kinds, name));
  checkOptions(call, Object.fromEntries(known), kinds);
  const unknown = entries.flatMap(([name]) => (Object.hasOwn(kinds, name) ? [] : name));
  if (unknown.length === 0) return;
  const advice = `Supported options: ${Object.keys(kinds).join(", ")}`;
  const rejected = unknown.filter((name) => unsupported?.test(name));
  if (rejected.length > 0) {
    throw new TypeError(`${call} does not support ${rejected.join(", ")}. ${advice}`);
  }
  process.emitWarning(`${call} ignores ${unknown.join(", ")}. ${advice}`, {
    code: "UNKNOWN_OPTION",
  });
}
