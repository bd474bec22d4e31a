/**
 * Rejects a command line on which the command would act without one of its arguments. A warning
 * would come too late: `serf query restart -node=web-1` would have restarted every member.
 *
 * No message quotes an argument, because it may be a key or token.
 *
 * Deviation: HashiCorp Serf runs all of these command lines.
 */
import { flagsIn } from "@x/agent/client/internal";
import type { Invocation } from "../command.ts";
import { lateFlags, lateFlagText } from "./late-flags.ts";

const BOOLEAN_WORD = /^(?:true|false)$/i;
/** These can also be a name, so they count as a boolean only if another argument follows. */
const SHORT_BOOLEAN_WORD = /^(?:[01tf]|yes|no|on|off)$/i;

/** Returns the reason why the command must not run, with the remedy. */
export function lostArgumentError(invocation: Invocation): string | undefined {
  return (
    detachedBooleanError(invocation) ?? lateTextFlagError(invocation) ?? strayError(invocation)
  );
}

/** A boolean flag takes no separate value, so `-coalesce false deploy` names the event `false`. */
function detachedBooleanError({ command, positional, words }: Invocation): string | undefined {
  const [first = "", second] = positional;
  if (!BOOLEAN_WORD.test(first) && (second === undefined || !SHORT_BOOLEAN_WORD.test(first)))
    return undefined;
  const previous = words.at(-positional.length - 1) ?? "";
  const [flag] = flagsIn([previous], command.flags);
  if (flag?.kind !== "boolean" || previous.includes("=")) return undefined;
  return `-${flag.name} does not take the next argument as its value. Write -${flag.name}=true or -${flag.name}=false.`;
}

/**
 * A string flag, such as a filter or an address, selects what the command acts on. A switch,
 * number or duration does not, so it only causes a warning.
 */
function lateTextFlagError(invocation: Invocation): string | undefined {
  const late = lateFlags(invocation).find(({ kind }) => kind === "text" || kind === "list");
  if (late === undefined) return undefined;
  const isPayload = invocation.command.lateFlags === "payload";
  return `${lateFlagText(late)}${isPayload ? " To send it as the payload, put -- before the name." : ""}`;
}

/** An empty word, as from a quoted variable that is unset, loses nothing. */
function strayError({ command, positional }: Invocation): string | undefined {
  const { name, usageWords, strayAdvice, ignoresStrayArgs } = command;
  const takesOnlyFlags = usageWords === "[options]" || strayAdvice !== undefined;
  if (!takesOnlyFlags || ignoresStrayArgs === true) return undefined;
  if (positional.every((arg) => arg === "")) return undefined;
  const advice = strayAdvice ?? `Remove the argument, or find its flag with: serf ${name} -help`;
  return `${name} takes only flags. ${advice}`;
}
