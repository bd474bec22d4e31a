#!/usr/bin/env node
"use strict";
// Ignore SIGHUP while the code loads, so that an early reload request does not kill the agent.
process.on("SIGHUP", () => {});
// Name lookups and the log need an I/O thread even while each state file's write is stalled.
if (!process.env.UV_THREADPOOL_SIZE) {
  process.env.UV_THREADPOOL_SIZE = "8";
  // The first asynchronous call starts the threads. Scripts must not inherit the variable.
  require("node:fs").access(__filename, () => {});
  delete process.env.UV_THREADPOOL_SIZE;
}
const { writeFileSync } = require("node:fs");
const { loadBundle } = require("../dist/bundle/load-bundle.cjs");

// Name the process "serf", because init scripts stop it by that name. Setting `process.title`
// instead would also replace the arguments that process lists show.
try {
  if (process.platform === "linux") writeFileSync("/proc/self/comm", "serf");
} catch {
  // /proc is missing or read-only, so the process keeps Node's name.
}

const { main } = loadBundle("serf-agent.cjs");
main(process.argv.slice(2), () => require("../package.json").version);
