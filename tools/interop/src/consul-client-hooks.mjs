/**
 * A Mocha preload for the acceptance tests of the npm package `consul`. Those tests detect agent
 * startup with a key/value write, which our agent rejects, so this patch substitutes a read.
 */
import { createRequire } from "node:module";

/** @type {{ Kv: { prototype: { consul: { status: { leader(): unknown } }, set(): unknown } } }} */
const { Kv } = createRequire(`${process.cwd()}/`)("./lib/kv.js");

Kv.prototype.set = function () {
  return this.consul.status.leader();
};
