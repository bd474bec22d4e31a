/** Decides whether the arguments of `npm test` are meant for turbo or for Vitest. */

const OWN_FLAGS = ["--check", "--executable"];
const PACKAGE_FILTER = /^(--filter|-F)/;
const TURBO_FLAG_WITH_VALUE =
  /^(-F|--(filter|concurrency|cache|cache-dir|dry|dry-run|env-mode|graph|log-order|log-prefix|output-logs|profile|ui|verbosity))$/;
const VITEST_FLAG = /^(-t|--testNamePattern|-w|--watch|-u|--update)(=|$)/;

/** Returns the runner and its arguments, or an error message if the arguments conflict. */
export function routeArguments(given) {
  const args = given.filter((arg) => !OWN_FLAGS.includes(arg));
  // Unlike npm, pnpm passes its separator on to the script.
  if (args[0] === "--") args.shift();
  // After a further separator, turbo forwards the arguments to each package's tests.
  const leading = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
  const selector = leading.find((arg, index) => VITEST_FLAG.test(arg) || isFile(leading, index));
  if (selector === undefined) {
    return { runner: "turbo", args, hasFilter: leading.some((arg) => PACKAGE_FILTER.test(arg)) };
  }
  const conflict = given.find((arg) => OWN_FLAGS.includes(arg) || PACKAGE_FILTER.test(arg));
  if (conflict !== undefined) {
    const example = "npm test -- packages/swim -t refutes";
    return { error: `${conflict} cannot be combined with ${selector}. For example: ${example}` };
  }
  const command = args.some((arg) => /^(-w|--watch(=true)?)$/.test(arg)) ? "watch" : "run";
  // Vitest caches no results, so there is nothing to force.
  const rest = args.filter((arg) => arg !== "--force" && arg !== "--");
  return { runner: "vitest", args: [command, ...rest], hasFilter: false };
}

/** Whether an argument is neither a flag nor a turbo flag's value, as in `--filter NAME`. */
function isFile(args, index) {
  return !args[index].startsWith("-") && !TURBO_FLAG_WITH_VALUE.test(args[index - 1] ?? "");
}
