/**
 * A Mocha preload script for running the acceptance tests of the npm package `consul` against our
 * agent. Those tests wait for an agent to start by attempting a key/value write, which our agent
 * rejects. This script replaces the write with a request for the leader's address.
 */
import { createRequire } from "node:module";

/** @type {{ Kv: { prototype: { consul: { status: { leader(): unknown } }, set(): unknown } } }} */
const { Kv } = createRequire(`${process.cwd()}/`)("./lib/kv.js");

Kv.prototype.set = function () {
  return this.consul.status.leader();
};
