/** `npm run dev`: rebuilds a package and its dependants whenever one of its source files changes. */
import { prepare, run, turboCommand } from "./prepare.mjs";

await prepare();
console.error("Watching for changes. ./serf runs the latest build. Press Ctrl-C to stop.");
const { words, env } = turboCommand(
  ["build", "--filter=!@x/lab", ...process.argv.slice(2)],
  {},
  "watch",
);
process.exitCode = run(process.execPath, words, { env });
