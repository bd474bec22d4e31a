import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../bundle/workspace.mjs";

const [start = "", commands = "", test = ""] =
  readFileSync(join(root, "README.md"), "utf8").match(/(?<=```sh\n)[^`]+/g) ?? [];

/** The code blocks of the README's quick start. */
export const quickStart: Readonly<Record<"start" | "commands" | "test", string>> = {
  start,
  commands,
  test,
};

/** Returns an `sh` command that enters the lines at a stock zsh prompt, up to the first failure. */
export function pastedIntoZsh(lines: string): string {
  return `zsh -f -i -e +m +Z <<'PASTED'\n${lines}PASTED`;
}
