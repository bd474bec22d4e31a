/**
 * Module loader for the bundles. `bundle.mjs` puts this file in the same directory as the bundles.
 *
 * Unlike `require`, the loader opens every bundle at startup. By the time an agent needs a bundle,
 * an upgrade may have replaced the file, or the process may have run out of file descriptors.
 */
"use strict";
const { closeSync, openSync, readdirSync, readFileSync } = require("node:fs");
const { basename, join } = require("node:path");
const { closeCodeCache, compile } = require("./code-cache.cjs");

/** CommonJS module wrapper. The prefix ends in a newline to keep stack trace columns correct. */
const BEFORE = Buffer.from("(function (module, exports, require) {\n");
const AFTER = Buffer.from("\n})");

/** File descriptors of the bundles that are not loaded yet. On Windows, holds their contents. */
const held = new Map();
const loaded = new Map();
/**
 * Name of the first bundle loaded. It is part of the code cache key, because `serf validate` and
 * `serf agent` call different functions in the agent bundle.
 */
let entry;

for (const name of readdirSync(__dirname)) {
  if (!name.endsWith(".cjs") || name === basename(__filename)) continue;
  const file = join(__dirname, name);
  // On Windows, read the file now, because an open file stops an upgrade moving the directory.
  held.set(name, process.platform === "win32" ? readFileSync(file) : openSync(file));
}

function takeSource(name) {
  const found = held.get(name);
  if (found === undefined) throw new Error(`${join(__dirname, name)} is missing`);
  held.delete(name);
  if (typeof found !== "number") return found;
  const source = readFileSync(found);
  closeSync(found);
  return source;
}

/** The `require` function that is passed to each bundle. */
function requireInBundle(path) {
  if (path.startsWith("./")) return loadBundle(basename(path));
  if (path !== "node:v8") return require(path);
  const v8 = require("node:v8");
  const setFlagsFromString = (flags) => {
    closeCodeCache();
    v8.setFlagsFromString(flags);
  };
  return { ...v8, setFlagsFromString };
}

function runBundle(name) {
  entry ??= name;
  const source = Buffer.concat([BEFORE, takeSource(name), AFTER]);
  const script = compile(source, { filename: join(__dirname, name), lineOffset: -1 }, entry);
  const bundle = { exports: {} };
  script.runInThisContext()(bundle, bundle.exports, requireInBundle);
  return bundle.exports;
}

/** Returns a bundle's exports, evaluating the bundle on first use. */
function loadBundle(name) {
  if (!loaded.has(name)) loaded.set(name, runBundle(name));
  return loaded.get(name);
}

module.exports = { loadBundle };
