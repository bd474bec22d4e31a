/**
 * Loads a bundled program, with the compiled code beside it if there is any. Node's own cache for
 * compiled code is not used, since its folder is writable for every user of the machine. The
 * bundler copies this file into the folder of the bundles.
 *
 * This is CommonJS, since starting Node's loader for ES modules takes longer than `serf members`
 * itself. See docs/decisions/0002-two-bundles.md.
 */
"use strict";
const { closeSync, fstatSync, openSync, readFileSync, readSync } = require("node:fs");
const { dirname, join } = require("node:path");
const { Script } = require("node:vm");

const head = "(function (exports, require, module, __filename, __dirname) { ";
const tail = "\n})";
const loaded = new Map();

/**
 * @returns the compiled bundle. `script.cachedDataRejected` shows whether the stored code was used.
 */
function compileBundle(file, cachedData) {
  return new Script(readWrapped(file), { filename: file, cachedData });
}

/** Wraps the bytes, not the text: a second string of this size would cause a garbage collection. */
function readWrapped(file) {
  const descriptor = openSync(file);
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
  return runBundle(compileBundle(file, readCode(file)), file);
}

/** V8 refuses code from another version of Node, and compiles the bundle itself. */
function readCode(file) {
  try {
    return readFileSync(`${file}.code`);
  } catch {
    // There is no stored code, so the program only starts more slowly.
    return undefined;
  }
}

module.exports = { compileBundle, loadBundle, runBundle };
