/**
 * Loads the bundles of its own folder, into which `bundle.mjs` puts this file.
 *
 * It opens all of them at the start, which `require` would not do. When an agent needs one, an upgrade
 * may have removed or replaced it, or the process may have no free file descriptor.
 */
"use strict";
const { closeSync, openSync, readdirSync, readFileSync } = require("node:fs");
const { basename, join } = require("node:path");
const { closeCodeCache, compile } = require("./code-cache.cjs");

/** They make a function of a bundle. The first has a line of its own, so that stack traces are right. */
const BEFORE = Buffer.from("(function (module, exports, require) {\n");
const AFTER = Buffer.from("\n})");

/** The descriptor of each bundle that is not loaded yet, or on Windows its content. */
const held = new Map();
const loaded = new Map();
/** The first bundle that was loaded. `serf validate` calls other functions of the agent's bundle than an agent. */
let entry;

for (const name of readdirSync(__dirname)) {
  if (!name.endsWith(".cjs") || name === basename(__filename)) continue;
  const file = join(__dirname, name);
  // On Windows an open file would keep an upgrade from moving its folder.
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

/** The `require` of all bundles. */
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

/** Runs a bundle, unless it has run already. @returns its exports. */
function loadBundle(name) {
  if (!loaded.has(name)) loaded.set(name, runBundle(name));
  return loaded.get(name);
}

module.exports = { loadBundle };
