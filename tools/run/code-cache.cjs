/**
 * Keeps the code that V8 has compiled for a bundle, so that later starts need not compile it again.
 *
 * It is saved when the bundle has run for a moment, and so has the functions that a start calls. V8 runs such
 * code without checking more than its own version and flags, and the length of the source. So each file begins
 * with a checksum of source and code, and lies in a folder that only this user can write.
 *
 * The program works without the cache. So whatever goes wrong here is no error.
 */
"use strict";
const fs = require("node:fs");
const { dirname, join } = require("node:path");
const { Script } = require("node:vm");
const { privateCache } = require("./private-cache.cjs");

const CHECKSUM_BYTES = 4;
/** More than the code of any bundle needs. */
const FILE_BYTES_LIMIT = 8 * 1024 * 1024;
/** An agent has started after this time. If it is killed later, it has saved its code. */
const SAVE_AFTER_MS = 1_000;
/** An installation has a dozen files for each version of Node. One that is removed too early is made again. */
const KEPT_COUNT = 48;
const KEPT_MS = 30 * 24 * 3_600_000;

/** The scripts that were compiled without a file. */
const unsaved = [];
let isOpen = !(
  process.env.NODE_DISABLE_COMPILE_CACHE ||
  process.versions.bun ||
  process.versions.deno
);

/**
 * Compiles a script, with its code of an earlier start if there is some.
 *
 * @param source - its bytes.
 * @param options - of `vm.Script`.
 * @param use - scripts with the same file name share their code if this is the same too.
 */
function compile(source, options, use) {
  try {
    const file = isOpen ? fileOf(options.filename, use) : undefined;
    if (file !== undefined) return compileCached(source, options, file);
  } catch {
    // For example, Node 22.1 has no `zlib.crc32`. A syntax error in the source is thrown again below.
  }
  return new Script(source.toString(), options);
}

function compileCached(source, options, file) {
  const sourceSum = checksum(source);
  const cachedData = read(file, sourceSum);
  const script = new Script(source.toString(), { ...options, cachedData });
  if (cachedData === undefined || script.cachedDataRejected) saveSoon({ file, script, sourceSum });
  return script;
}

/** Saves what is new, and ends the use of the cache. V8 refuses code that was saved under other flags. */
function closeCodeCache() {
  saveAll();
  isOpen = false;
}

/** An upgrade in the same place gets the same file, and replaces it. */
function fileOf(filename, use) {
  const folder = privateCache("compiled");
  const { arch, env, execArgv, version } = process;
  const key = checksum(JSON.stringify([filename, use, arch, execArgv, env.NODE_OPTIONS]));
  return folder && join(folder, `${version}-${key.toString(16)}.code`);
}

function checksum(bytes, before = 0) {
  return require("node:zlib").crc32(bytes, before);
}

function read(file, sourceSum) {
  try {
    const found = fs.lstatSync(file);
    if (!found.isFile() || found.size > FILE_BYTES_LIMIT) return undefined;
    const bytes = fs.readFileSync(file);
    const code = bytes.subarray(CHECKSUM_BYTES);
    return bytes.readUInt32LE() === checksum(code, sourceSum) ? code : undefined;
  } catch {
    return undefined;
  }
}

function saveSoon(entry) {
  if (unsaved.push(entry) > 1) return;
  setTimeout(saveAll, SAVE_AFTER_MS).unref();
  // A run that has failed has not called what a start needs.
  process.once("exit", (code) => code === 0 && saveAll());
}

function saveAll() {
  for (const entry of unsaved.splice(0)) {
    try {
      save(entry);
    } catch {
      // The next start tries again.
    }
  }
}

function save({ file, script, sourceSum }) {
  const folder = dirname(file);
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
  removeOld(folder);
  // Others need the last megabytes of a disk more.
  const { bavail, bsize } = fs.statfsSync(folder);
  if (bavail * bsize < FILE_BYTES_LIMIT) return;
  const code = script.createCachedData();
  const header = Buffer.alloc(CHECKSUM_BYTES);
  header.writeUInt32LE(checksum(code, sourceSum));
  // Another process may read the file now, or write it too.
  const fresh = `${file}.${process.pid}`;
  try {
    fs.writeFileSync(fresh, Buffer.concat([header, code]), { flag: "wx", mode: 0o600 });
    fs.renameSync(fresh, file);
  } finally {
    fs.rmSync(fresh, { force: true });
  }
}

/** Leaves room for one file. Folders are from Node's own cache, which earlier releases have used. */
function removeOld(folder) {
  const entries = fs
    .readdirSync(folder)
    .map((name) => join(folder, name))
    .map((path) => ({ path, found: fs.lstatSync(path) }))
    .sort((a, b) => b.found.mtimeMs - a.found.mtimeMs);
  for (const [place, { path, found }] of entries.entries()) {
    const isKept = found.isFile() && place + 1 < KEPT_COUNT && Date.now() - found.mtimeMs < KEPT_MS;
    if (!isKept) fs.rmSync(path, { recursive: true, force: true });
  }
}

module.exports = { closeCodeCache, compile };
