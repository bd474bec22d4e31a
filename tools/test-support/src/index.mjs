/** `index.d.mts` documents these. */
export { freePort } from "./free-port.mjs";
export { patienceMs, until } from "./until.mjs";
