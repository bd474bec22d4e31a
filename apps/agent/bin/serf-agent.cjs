#!/usr/bin/env node
"use strict";
const { loadBundle } = require("../dist/bundle/load-bundle.cjs");

const { main } = loadBundle("serf-agent.cjs");
main(process.argv.slice(2), () => require("../package.json").version);
