/**
 * Loads a bundled program, with the compiled code beside it if there is any. Node's own cache for
 * compiled code is not used, since its folder is writable for every user of the machine. The
 * bundler copies this file into the folder of the bundles.
 *
 * This is CommonJS, since starting Node's loader for ES modules takes longer than `serf members`
 * itself. See docs/decisions/0002-two-bundles.md.
 */
"use strict";
const { closeSync, fstatSync, openSync, readdirSync, readFileSync, readSync } = require("node:fs");
const { dirname, join } = require("node:path");
const { Script } = require("node:vm");

const head = "(function (exports, require, module, __filename, __dirname) { ";
const tail = "\n})";
const loaded = new Map();
/** By path, the descriptor or the content of each file that may be loaded later. */
const held = new Map();
/** The bundles with which a program starts. The others are loaded at their first use. */
const FIRST_BUNDLES = /^(serf|agent|serf-agent|load-bundle)\.cjs/;

/**
 * Opens the other bundles now. When they are needed, an upgrade may have removed or replaced them,
 * or the process may have no free file descriptor.
 */
function holdLaterBundles(folder) {
  for (const name of readdirSync(folder)) {
    if (FIRST_BUNDLES.test(name) || !/\.cjs(\.code)?$/.test(name)) continue;
    const file = join(folder, name);
    // On Windows an open file would keep the upgrade from moving its folder.
    held.set(file, process.platform === "win32" ? readFileSync(file) : openSync(file));
  }
}

/** @returns the file's descriptor, which the caller closes, or its content. */
function take(file) {
  const found = held.get(file) ?? openSync(file);
  held.delete(file);
  return found;
}

/**
 * @returns the compiled bundle. `script.cachedDataRejected` shows whether the stored code was used.
 */
function compileBundle(file, cachedData) {
  return new Script(readWrapped(file), { filename: file, cachedData });
}

/** Wraps the bytes, not the text: a second string of this size would cause a garbage collection. */
function readWrapped(file) {
  const descriptor = take(file);
  if (typeof descriptor !== "number") return head + descriptor.toString("latin1") + tail;
  try {
    const end = head.length + fstatSync(descriptor).size;
    const bytes = Buffer.allocUnsafe(end + tail.length);
    bytes.write(head);
    for (let at = head.length; at < end;) {
      const count = readSync(descriptor, bytes, at, end - at);
      if (count === 0) throw new Error(`${file} was changed while it was read`);
      at += count;
    }
    bytes.write(tail, end);
    // The bundler's output is ASCII. Latin-1 is the fastest way to read it.
    return bytes.toString("latin1");
  } finally {
    closeSync(descriptor);
  }
}

/** Runs a compiled bundle. @returns its exports. */
function runBundle(script, file) {
  const bundle = { exports: {} };
  loaded.set(file, bundle);
  const load = (request) =>
    request.startsWith("./") ? loadBundle(join(dirname(file), request)) : require(request);
  script.runInThisContext().call(bundle.exports, bundle.exports, load, bundle, file, dirname(file));
  return bundle.exports;
}

/** Loads a bundle once. @returns its exports. */
function loadBundle(file) {
  const known = loaded.get(file);
  if (known !== undefined) return known.exports;
  if (loaded.size === 0) holdLaterBundles(dirname(file));
  return runBundle(compileBundle(file, readCode(file)), file);
}

/** V8 refuses code from another version of Node, and compiles the bundle itself. */
function readCode(file) {
  const code = `${file}.code`;
  // Code that has appeared beside a held bundle belongs to another version.
  if (held.has(file) && !held.has(code)) return undefined;
  let descriptor;
  try {
    descriptor = take(code);
    return typeof descriptor === "number" ? readFileSync(descriptor) : descriptor;
  } catch {
    // There is no stored code, so the program only starts more slowly.
    return undefined;
  } finally {
    if (typeof descriptor === "number") closeSync(descriptor);
  }
}

module.exports = { compileBundle, loadBundle, runBundle };
