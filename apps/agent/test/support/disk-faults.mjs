/**
 * Injects disk faults into the process that preloads this file. The file `fault` in the working
 * directory names the current fault: `full`, `flaky` (every other sync fails) or `hung`.
 */
import { readFileSync } from "node:fs";
import { open } from "node:fs/promises";

const handle = await open("fault");
const prototype = Object.getPrototypeOf(handle);
await handle.close();

const fail = (code) => Promise.reject(Object.assign(new Error(code), { code }));
let syncCount = 0;

for (const name of ["write", "writeFile", "appendFile", "sync"]) {
  const original = prototype[name];
  prototype[name] = function (...args) {
    const fault = readFileSync("fault", "utf8");
    if (fault === "full" && name !== "sync") return fail("ENOSPC");
    if (fault === "flaky" && name === "sync" && ++syncCount % 2 === 0) return fail("EIO");
    // Opening a pipe that has no writer blocks a thread of the pool, as a hung disk does.
    if (fault === "hung" && name === "sync") return open("pipe");
    return original.apply(this, args);
  };
}
