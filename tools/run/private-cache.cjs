/**
 * Locates the per-user code cache, `serf-ts` in `$XDG_CACHE_HOME` or `~/.cache`. Cached files are
 * executed, so the directory is used only if no other user can write to it or replace it.
 */
"use strict";
const fs = require("node:fs");
const { dirname, isAbsolute, join } = require("node:path");

/** In a sticky directory such as /tmp, users cannot replace each other's files. */
const STICKY = 0o1000;

/**
 * Returns the path of the cache subdirectory `name`, which the caller must create. Returns
 * `undefined` if there is no secure location for the cache.
 */
function privateCache(name) {
  try {
    const given = userCaches();
    if (!fs.existsSync(given) && isOurs(dirname(given))) makeDirectory(given);
    // Resolve symlinks, so that the path cannot be redirected after the checks.
    const caches = fs.realpathSync.native(given);
    if (!isOurs(caches) || !hasSecureAncestors(caches)) return undefined;
    const own = join(caches, "serf-ts");
    makeDirectory(own);
    const folder = join(own, name);
    // Reject a directory that other users can write. Fixing its mode would not be enough, because
    // it may already contain their code.
    if (!isPrivateDirectory(own) || (fs.existsSync(folder) && !isPrivateDirectory(folder)))
      return undefined;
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
  const isOwnHome = isAbsolute(home) && isPrivateDirectory(home);
  return join(isOwnHome ? home : require("node:os").userInfo().homedir, ".cache");
}

function makeDirectory(folder) {
  // `recursive` suppresses the error if the directory already exists.
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
}

/** Whether the current user owns the directory and can write to it. */
function isOurs(folder) {
  try {
    fs.accessSync(folder, fs.constants.W_OK);
    return process.getuid === undefined || fs.statSync(folder).uid === process.getuid();
  } catch {
    return false;
  }
}

/** Whether the path is a directory (not a symlink) that only the current user can write. */
function isPrivateDirectory(folder) {
  if (!isOurs(folder)) return false;
  const found = fs.lstatSync(folder);
  return found.isDirectory() && !mayOthersWrite(found);
}

/** Whether the directory and all its ancestors prevent other users from replacing our files. */
function hasSecureAncestors(folder) {
  if (process.getuid === undefined) return true;
  const found = fs.statSync(folder);
  if (found.uid !== 0 && found.uid !== process.getuid()) return false;
  if (mayOthersWrite(found) && (found.mode & STICKY) === 0) return false;
  return dirname(folder) === folder || hasSecureAncestors(dirname(folder));
}

function mayOthersWrite({ mode, uid, gid }) {
  // Windows has no POSIX modes, and user directories are private by default.
  if (process.getuid === undefined) return false;
  // Allow group write access for a user private group (GID equals UID), a common default.
  const isOwnGroup = gid === uid && uid === process.getuid();
  return (mode & (isOwnGroup ? 0o002 : 0o022)) !== 0;
}

module.exports = { isOurs, privateCache };
