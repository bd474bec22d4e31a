/**
 * Rotates the encryption key of a running cluster: installs a new key, makes it the primary key and
 * removes the old key. Every member confirms each step.
 */
import { randomBytes } from "node:crypto";
import { startSerf, type KeyOutcome } from "@x/serf/node";

const oldKey = randomBytes(32).toString("base64");
const newKey = randomBytes(32).toString("base64");
const common = { bind: "127.0.0.1:0", profile: "lan", encryptKey: oldKey } as const;

await using first = await startSerf({ name: "first", ...common });
const { address, port } = first.localMember.endpoint;
await using second = await startSerf({ name: "second", ...common, join: [`${address}:${port}`] });

// #region rotate
function check(step: string, outcome: KeyOutcome): void {
  if (outcome.error !== undefined) {
    throw new Error(`${step}: ${outcome.error} ${JSON.stringify([...outcome.messages])}`);
  }
  console.log(`${step}: ${outcome.responseCount} of ${outcome.memberCount} members`);
}

check("install", await second.keys.install(newKey)); // all members accept the new key
check("use", await second.keys.use(newKey)); // all members encrypt with the new key
check("remove", await second.keys.remove(oldKey)); // all members reject the old key
// #endregion

const { keys } = await first.keys.list();
console.log([...keys.values()]); // [ 2 ]: one key, held by two members
