/** The errors with which a key rotation stops. Each gives the next step, and contains no key. */
import { truncatedList } from "@x/support";
import { type RotationDoubts, SerfError } from "../errors.ts";

/** How a rotation's errors spell the remedies that differ between a library, HTTP and a command. */
export interface RotationWording {
  /** Says how to prune a member, as in `run 'serf force-leave -prune NAME'`. */
  readonly prune?: string;
  /** Says how to vouch for members, as in `add -assume-gone=db-1,db-2`. */
  assume?(this: void, option: keyof RotationDoubts, patterns: readonly string[]): string;
}

const NAME_LIMIT = 10;

/** @param text - the cause, and then the next step. */
export function stop(text: string): never {
  throw new SerfError("rotation-stopped", `${text}, and then rotate again`);
}

/** @param list - the unreachable members, each with the reason. */
export function stopForUnreachable(list: string, wording: RotationWording): never {
  const { prune = "force-leave it with 'prune'" } = wording;
  stop(`a new key would lock out ${list}. Bring each back, or ${prune} if it is gone for good`);
}

/** Lists the first few names or messages in alphabetical order. */
export function listOf(texts: readonly string[]): string {
  return truncatedList(texts.toSorted(), NAME_LIMIT);
}
