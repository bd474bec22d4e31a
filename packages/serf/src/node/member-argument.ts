/** The first argument of the calls that work on a member. */
import { shownValue } from "@x/swim/core/internal";
import type { RunningSerf } from "./running-serf.ts";

/** What runs a member, such as a node of `startNode` or an agent. */
export interface HasMember<Serf extends RunningSerf = RunningSerf> {
  readonly serf: Serf;
}

/** @throws {TypeError} for anything but a member, or what runs one. @internal */
export function memberOf<Serf extends RunningSerf>(
  call: string,
  given: Serf | HasMember<Serf>,
): Serf {
  const isMember = (value: unknown): value is Serf => "localMember" in Object(value);
  if (isMember(given)) return given;
  if (isMember(given?.serf)) return given.serf;
  const what = "then" in Object(given) ? "a promise, which needs an await" : shownValue(given);
  throw new TypeError(
    `the first argument of ${call} is ${what}: give a member of startSerf, or a node of startNode`,
  );
}
