/**
 * `npm start`: runs a real cluster of three agents on this machine, each with a small web service, to
 * try the commands.
 * `npm start -- FLAGS`: runs one agent with these flags.
 */
import { join } from "node:path";
import { runCluster, runOne } from "./local-cluster.mjs";
import { prepare, root } from "./prepare.mjs";

const program = join(root, "apps", "cli", "bin", "serf.js");
const flags = process.argv.slice(2);
await prepare();
if (flags.length > 0) runOne(program, flags);
else await runCluster(program);
