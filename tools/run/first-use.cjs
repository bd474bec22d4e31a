/**
 * Makes the bundles after an installation from the git URL, which contains only the sources. The
 * first start does it, in a second or two; later ones use the result.
 *
 * If the user owns the installed folder, the bundles are stored there, for everybody. Otherwise
 * they are stored in a private cache of the user, since the program runs the code in it.
 */
"use strict";
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { tmpdir, userInfo } = require("node:os");
const { dirname, isAbsolute, join } = require("node:path");

const root = join(__dirname, "..", "..");
/** In a folder with this bit, such as /tmp, only the owner of a file can replace it. */
const STICKY = 0o1000;

/**
 * @param installed - the folder for the bundles in the installation.
 * @returns the folder that contains them.
 */
async function bundleFolder(installed) {
  const folder = isOurs(root) ? installed : privateFolder();
  if (folder === undefined) return temporaryBundles();
  if (!fs.existsSync(join(folder, "load-bundle.cjs"))) await fill(folder);
  return folder;
}

async function fill(folder) {
  const { bundleProgram } = await import("./bundle.mjs");
  await bundleProgram("serf", folder);
}

/**
 * For users without a private cache: every start makes the bundles again, and removes them at its
 * end.
 */
async function temporaryBundles() {
  const folder = fs.mkdtempSync(join(tmpdir(), "serf-"));
  process.on("exit", () => fs.rmSync(folder, { recursive: true, force: true }));
  await fill(folder);
  return folder;
}

/** Whether this process's user owns the folder and can write to it. */
function isOurs(folder) {
  try {
    fs.accessSync(folder, fs.constants.W_OK);
    return process.getuid === undefined || fs.statSync(folder).uid === process.getuid();
  } catch {
    return false;
  }
}

/** @returns this user's cache folder for this installation; `undefined` if there can be none. */
function privateFolder() {
  try {
    // `$HOME` is not used, since with sudo it may belong to another user.
    const { XDG_CACHE_HOME: named = "" } = process.env;
    const given = isAbsolute(named) ? named : join(userInfo().homedir, ".cache");
    fs.mkdirSync(given, { recursive: true, mode: 0o700 });
    // Without links, so that the path leads to the same place when it is used.
    const caches = fs.realpathSync(given);
    if (!isOurs(caches) || !isGuarded(caches)) return undefined;
    const own = join(caches, "serf-ts");
    fs.mkdirSync(own, { recursive: true, mode: 0o700 });
    const folder = join(own, installationName());
    // Closing a folder that was open does not help: others may have put code there already.
    if (!isClosed(own) || (fs.existsSync(folder) && !isClosed(folder))) return undefined;
    fs.chmodSync(own, 0o700);
    return folder;
  } catch {
    return undefined;
  }
}

/** Differs after an upgrade. npm gives all files the same `mtime`, so that would not show one. */
function installationName() {
  const { ino, ctimeMs } = fs.statSync(__filename);
  return createHash("sha256").update(`${root} ${ino} ${ctimeMs}`).digest("hex").slice(0, 16);
}

/** Whether it is a real folder of this user, to which nobody else can write. */
function isClosed(folder) {
  const found = fs.lstatSync(folder);
  return found.isDirectory() && isOurs(folder) && !mayOthersWrite(found);
}

/** Whether nobody else can replace what this user has in the folder, or in one above it. */
function isGuarded(folder) {
  if (process.getuid === undefined) return true;
  const found = fs.statSync(folder);
  if (found.uid !== 0 && found.uid !== process.getuid()) return false;
  if (mayOthersWrite(found) && (found.mode & STICKY) === 0) return false;
  return dirname(folder) === folder || isGuarded(dirname(folder));
}

function mayOthersWrite({ mode, uid, gid }) {
  // Windows has no such modes, and keeps a user's folders private by itself.
  if (process.getuid === undefined) return false;
  // Many systems give each user a group of the same number, and let it write to new folders.
  const isOwnGroup = gid === uid && uid === process.getuid();
  return (mode & (isOwnGroup ? 0o002 : 0o022)) !== 0;
}

module.exports = { bundleFolder };
