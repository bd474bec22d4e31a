/** Reads the manual's commands, for the tests that run them on simulated machines. */
import { commandsOf } from "@x/test-support/recipe-cluster";

/** Returns the first code block that contains `text`. */
export function step(text: string, page = "docs/operations/production.md"): string {
  const block = commandsOf(page).find((each) => each.includes(text));
  if (block === undefined) throw new Error(`no code block in ${page} contains '${text}'`);
  return block;
}

/**
 * The simulated machines do not trust each other over SSH. This runs each `ssh HOST COMMAND |` of a script with
 * `runRemotely`, and returns a script that pipes that output instead.
 */
export async function resolveSsh(
  script: string,
  runRemotely: (command: string) => Promise<string>,
): Promise<string> {
  let resolved = script;
  for (const [whole, command = ""] of script.matchAll(/^ssh \S+ (.*?) \|/gm)) {
    const output = (await runRemotely(command)).replaceAll("'", String.raw`'\''`);
    resolved = resolved.replace(whole, () => `printf '%s\\n' '${output}' |`);
  }
  return resolved;
}
