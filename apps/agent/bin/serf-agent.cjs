#!/usr/bin/env node
"use strict";
// Loading takes some time, in which a signal to reload must not end the agent.
process.on("SIGHUP", () => {});
const { loadBundle } = require("../dist/bundle/load-bundle.cjs");

const { main } = loadBundle("serf-agent.cjs");
main(process.argv.slice(2), () => require("../package.json").version);
