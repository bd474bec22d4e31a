/**
 * Rejects calls that would lose their target. Some calls have a wide default: a query without a
 * filter runs on every member, and a drain without an ID covers the whole host. Ignoring a target
 * that is given in the wrong form would therefore act on more than was meant.
 */
import { isMap, tagOf } from "./argument-validation.ts";
import { isStringArray } from "./type-guards.ts";
import { looksLike, normalizeName, type OptionHint } from "./unknown-option.ts";

/** How a call takes its target. */
export interface CallTarget {
  readonly call: string;
  /** The options that hold the target. If one of them is set, nothing is lost. */
  readonly options: readonly string[];
  /** Matches the wrong names of those options, in lower case and without `-` and `_`. */
  readonly lookalikes: RegExp;
  /** Matches those wrong names under which even an empty array is a target, namely nobody. */
  readonly lists?: RegExp;
  /** The correct form, for the error message. */
  readonly usage: string;
}

/** Shorter options resemble too many unrelated names, as `id` resembles `pid`. */
const MIN_TYPO_LENGTH = 7;

/** The filters of a query, in the library and in the RPC client. */
export const queryTarget: CallTarget = {
  call: "query",
  options: ["filterNodes", "filterTags"],
  lookalikes: /^filter|^(?:node|member|tag)s?$/,
  lists: /(?:node|member)s?$/,
  usage: "filterNodes or filterTags",
};

const EVENT_TARGET: CallTarget = {
  call: "userEvent",
  options: [],
  lookalikes: /^filter/,
  usage: "a query (an event reaches every member)",
};

/** Whether `given` has a target under its right name. */
export function hasTarget({ options }: CallTarget, given: object): boolean {
  return options.some((option) => !isEmpty((given as Record<string, unknown>)[option]));
}

/** @throws {TypeError} if the unknown option `name` holds the call's only target. */
export function rejectLostTarget(
  target: CallTarget,
  name: string,
  given: Readonly<Record<string, unknown>>,
): void {
  const { call, options, lookalikes, lists, usage } = target;
  const isList = Array.isArray(given[name]) && lists?.test(normalizeName(name)) === true;
  if ((isEmpty(given[name]) && !isList) || hasTarget(target, given)) return;
  const isTypo = options.some((each) => each.length >= MIN_TYPO_LENGTH && looksLike(name, each));
  if (isTypo || lookalikes.test(normalizeName(name)))
    throw new TypeError(`${name} is not an option of ${call}: use ${usage}`);
}

/** @throws {TypeError} if a target stands in place of an object, as in `drain("web")`. */
export function rejectBareTarget(call: string, value: unknown, usage: string): void {
  if (typeof value === "string")
    throw new TypeError(`${call} expects an object, got a string: use ${usage}`);
  if (isStringArray(value))
    throw new TypeError(`${call} expects an object, got an array: use ${usage}`);
}

/** @throws {RangeError} for an empty list, which on the wire would select every member. */
export function rejectEmptyNodeList(filterNodes: readonly string[] | undefined): void {
  if (Array.isArray(filterNodes) && filterNodes.length === 0)
    throw new RangeError("filterNodes is empty: name a member, or omit it to query all members");
}

/** Unless a query names its members, any unknown option may be a filter. */
export const queryFilterHint: OptionHint = (name, given) => {
  rejectLostTarget(queryTarget, name, given);
  return isEmpty(given["filterNodes"]) ? queryTarget.usage : undefined;
};

/** A user event has no filters. */
export const eventFilterHint: OptionHint = (name, given) => {
  rejectLostTarget(EVENT_TARGET, name, given);
  return undefined;
};

/** Whether a value selects nothing, like an absent option. */
function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null || value === "") return true;
  if (isMap(value)) return value.size === 0;
  const isPlain = Array.isArray(value) || tagOf(value) === "Object";
  return isPlain && Object.keys(value).length === 0;
}
