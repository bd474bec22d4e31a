/**
 * Finds the user's cache for code: `serf-ts` in `$XDG_CACHE_HOME` or `~/.cache`. The program runs
 * what is in there, so it uses the folder only if nobody else can write to it or replace it.
 */
"use strict";
const fs = require("node:fs");
const { dirname, isAbsolute, join } = require("node:path");

/** In a folder with this bit, such as /tmp, only the owner of a file can replace it. */
const STICKY = 0o1000;

/**
 * @param name - of a folder in the cache. The caller creates it.
 * @returns its path; `undefined` if this user can have no private cache.
 */
function privateCache(name) {
  try {
    const given = userCaches();
    if (!fs.existsSync(given) && isOurs(dirname(given))) makeFolder(given);
    // Without links, so that the path leads to the same place when it is used.
    const caches = fs.realpathSync.native(given);
    if (!isOurs(caches) || !isGuarded(caches)) return undefined;
    const own = join(caches, "serf-ts");
    makeFolder(own);
    const folder = join(own, name);
    // Closing a folder that was open does not help: others may have put code there already.
    if (!isClosed(own) || (fs.existsSync(folder) && !isClosed(folder))) return undefined;
    fs.chmodSync(own, 0o700);
    return folder;
  } catch {
    return undefined;
  }
}

function userCaches() {
  const { XDG_CACHE_HOME: named = "", HOME: home = "" } = process.env;
  if (isAbsolute(named)) return named;
  // With sudo, `$HOME` may belong to another user.
  const isOwnHome = isAbsolute(home) && isClosed(home);
  return join(isOwnHome ? home : require("node:os").userInfo().homedir, ".cache");
}

function makeFolder(folder) {
  // With `recursive` it is no error that the folder exists.
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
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

/** Whether it is a real folder of this user, to which nobody else can write. */
function isClosed(folder) {
  if (!isOurs(folder)) return false;
  const found = fs.lstatSync(folder);
  return found.isDirectory() && !mayOthersWrite(found);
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

module.exports = { isOurs, privateCache };
