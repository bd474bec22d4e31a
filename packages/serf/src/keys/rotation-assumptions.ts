/** What the caller of a key rotation vouches for, where no member can know. */
import { argumentKinds, checkArgument } from "@x/support";
import { type RotationDoubts, SerfError } from "../errors.ts";
import { literalPattern, NamePatterns } from "./name-patterns.ts";
import { type RotationWording, stop } from "./rotation-stop.ts";

/**
 * The members that the caller of a rotation vouches for. In each name, `*` matches any text, and a
 * backslash escapes the next character. Neither option covers a member that has failed, or that
 * reports that it has no keyring file.
 */
export interface RotationAssumptions {
  /** Members that have a keyring file but cannot report it, such as HashiCorp Serf agents. */
  readonly assumeKeyring?: readonly string[] | undefined;
  /** Members that have left or are only in a peer's snapshot, and need not rejoin with the old key. */
  readonly assumeGone?: readonly string[] | undefined;
}

type Option = keyof RotationDoubts;

/** The maximum number of names with a `*` in one option. It bounds the time spent on matching. */
const WILDCARD_LIMIT = 1_024;

/** Each text is completed by the words that set the option. */
const EXPLANATIONS: Readonly<Record<Option, string>> = {
  assumeKeyring:
    "Some members cannot report a keyring file, and without one a restart loses the new key. " +
    "If each has one,",
  assumeGone:
    "Some members have left or are only in a snapshot, perhaps for a reboot, and could not " +
    "rejoin with the old key. Wait for them, or if each is gone for good,",
};

export class Assumptions {
  readonly #patterns: Readonly<Record<Option, NamePatterns>>;

  /** @throws {TypeError} if an option is not an array of strings. */
  constructor({ assumeKeyring = [], assumeGone = [] }: RotationAssumptions) {
    this.#patterns = {
      assumeKeyring: patternsOf("assumeKeyring", assumeKeyring),
      assumeGone: patternsOf("assumeGone", assumeGone),
    };
  }

  /** Stops the rotation unless the caller has vouched for every member in doubt. */
  check(all: RotationDoubts, { assume = assumeInLibrary }: RotationWording): void {
    const open = (option: Option): string[] =>
      all[option].filter((name) => !this.#patterns[option].matches(name));
    const doubts = { assumeKeyring: open("assumeKeyring"), assumeGone: open("assumeGone") };
    // The lists are complete, because the operator may see these names nowhere else.
    const lines = (["assumeKeyring", "assumeGone"] as const)
      .filter((option) => doubts[option].length > 0)
      .map(
        (option) => `${EXPLANATIONS[option]} ${assume(option, doubts[option].map(literalPattern))}`,
      );
    if (lines.length === 0) return;
    const message = ["nothing was changed, because members could be locked out.", ...lines];
    throw new SerfError("rotation-stopped", message.join("\n"), { doubts });
  }
}

function patternsOf(option: Option, texts: readonly string[]): NamePatterns {
  checkArgument(option, texts, argumentKinds.texts);
  const patterns = new NamePatterns(texts);
  if (patterns.wildcardCount > WILDCARD_LIMIT)
    stop(`${patterns.wildcardCount} names contain '*'. Give at most ${WILDCARD_LIMIT}`);
  return patterns;
}

function assumeInLibrary(option: Option, patterns: readonly string[]): string {
  return `add them to ${option}: ${JSON.stringify(patterns)}`;
}
