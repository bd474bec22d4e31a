/**
 * Loads the bundles of its own folder, into which `bundle.mjs` puts this file.
 *
 * It opens all of them at the start, which `require` would not do. When an agent needs one, an upgrade
 * may have removed or replaced it, or the process may have no free file descriptor.
 */
"use strict";
const { closeSync, openSync, readdirSync, readFileSync, statfsSync } = require("node:fs");
const Module = require("node:module");
const { basename, dirname, join } = require("node:path");
const { compileFunction } = require("node:vm");
const { privateCache } = require("./private-cache.cjs");

/** More than the compiled code of all bundles needs. */
const CACHE_BYTES = 8 * 1024 * 1024;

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

/**
 * Turns on Node's compile cache, if Node has one (22.10 and later) and it can be private.
 *
 * Asked for each bundle, since an agent may load one after its folder was replaced.
 */
function useCompileCache() {
  if (!Module.flushCompileCache || process.env.NODE_DISABLE_COMPILE_CACHE) return false;
  // These two imitate Node's functions, but Bun's `_compile` ignores our `require`.
  if (process.versions.bun || process.versions.deno) return false;
  const folder = privateCache("compiled");
  if (folder === undefined || !hasRoom(dirname(folder))) return false;
  Module.enableCompileCache(folder);
  // Node keeps its first folder, such as one from `NODE_COMPILE_CACHE`.
  return Module.getCompileCacheDir()?.startsWith(folder) === true;
}

/** On a full disk, Node would leave one more empty file at each start. */
function hasRoom(folder) {
  try {
    const { bavail, bsize } = statfsSync(folder);
    return bavail * bsize >= CACHE_BYTES;
  } catch {
    return false;
  }
}

function runBundle(name) {
  const filename = join(__dirname, name);
  const source = takeSource(name);
  const bundle = new Module(filename);
  bundle.require = (path) => (path.startsWith("./") ? loadBundle(basename(path)) : require(path));
  if (useCompileCache()) {
    // The only way to compile a text that uses the cache.
    bundle._compile(source, filename, "commonjs");
    // Node would write the cache at the end of the process, which a killed agent does not reach.
    Module.flushCompileCache();
  } else {
    const run = compileFunction(source, ["module", "exports", "require"], { filename });
    run(bundle, bundle.exports, bundle.require);
  }
  return bundle.exports;
}

/** Runs a bundle, unless it has run already. @returns its exports. */
function loadBundle(name) {
  if (!loaded.has(name)) loaded.set(name, runBundle(name));
  return loaded.get(name);
}

module.exports = { loadBundle };
