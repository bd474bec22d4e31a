/**
 * The start of the one-file program. It does the same as `apps/cli/bin/serf.js`, but the bundles
 * are where Bun's compiler finds them.
 */
"use strict";
const words = process.argv.slice(2);
Object.defineProperty(process, "title", {
  get: () => "serf",
  set(title) {
    require("../../apps/cli/src/standalone-binary/process-title.ts").showTitle(title);
  },
});
// The start of an agent does not need the code of the commands. Only they print help and version.
if (words[0] === "agent" && !words.some((word) => /^--?(h|help|v|version)$/.test(word))) {
  // Loading takes some time, in which a signal to reload must not end the agent.
  process.on("SIGHUP", () => {});
  require("../../apps/cli/dist/bundle/agent.cjs").main(words.slice(1));
  // By then, an agent that joins at its start has probably done so.
  setTimeout(() => {
    require("../../apps/cli/src/standalone-binary/release-startup-memory.ts").giveBackStartPages();
  }, 2_000).unref();
} else if (words[0] === "licenses") {
  // A package has these in a file beside the code.
  process.stdout.on("error", ({ code }) => process.exit(code === "EPIPE" ? 0 : 1));
  process.stdout.write(require("../../dist/LICENSES.txt"));
} else {
  require("../../apps/cli/dist/bundle/serf.cjs");
}
