/**
 * Loads the bundles of its own folder, into which `bundle.mjs` copies this file.
 *
 * It opens all of them at the start, which `require` would not do. When an agent needs one, an upgrade
 * may have removed or replaced it, or the process may have no free file descriptor.
 */
"use strict";
const { closeSync, openSync, readdirSync, readFileSync } = require("node:fs");
const { basename, join } = require("node:path");
const { compileFunction } = require("node:vm");

/** The descriptor of each bundle that is not loaded yet, or on Windows its content. */
const held = new Map();
const loaded = new Map();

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
  if (typeof found !== "number") return found.toString();
  // With an encoding, `readFileSync` of Node 20 leaves the process 4 MiB larger.
  const source = readFileSync(found).toString();
  closeSync(found);
  return source;
}

/** Runs a bundle, unless it has run already. @returns its exports. */
function loadBundle(name) {
  if (!loaded.has(name)) {
    const filename = join(__dirname, name);
    const run = compileFunction(takeSource(name), ["module", "exports", "require"], { filename });
    const bundle = { exports: {} };
    const load = (path) => (path.startsWith("./") ? loadBundle(basename(path)) : require(path));
    run(bundle, bundle.exports, load);
    loaded.set(name, bundle.exports);
  }
  return loaded.get(name);
}

module.exports = { loadBundle };
