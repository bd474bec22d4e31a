/**
 * A preload that makes the random pool return the same bytes for ever. This is the worst case of a
 * process that is resumed from a memory snapshot, in which every draw repeats an earlier one.
 */
"use strict";
require("node:crypto").randomFillSync = (bytes) => bytes.fill(0x5a);
// A member's worker thread does not inherit preloads, so add this file to the worker's code.
const threads = require("node:worker_threads");
threads.Worker = class extends threads.Worker {
  constructor(code, options) {
    super(`"use strict"; require(${JSON.stringify(__filename)});\n${code}`, options);
  }
};
require("node:module").syncBuiltinESMExports();
