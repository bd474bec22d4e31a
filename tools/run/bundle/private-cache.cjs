/**
 * Locates the per-user code cache, `serf-ts` in `$XDG_CACHE_HOME` or `~/.cache`. Cached files are
 * executed, so the directory is used only if no other user can write to it or replace it.
 */
"use strict";
const fs = require("node:fs");
const { dirname, isAbsolute, join } = require("node:path");

/**
 * The sticky bit of a file mode. In a directory that has it, such as /tmp, users cannot replace
 * each other's files.
 */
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
    const directory = join(own, name);
    // Reject a directory that other users can write. Fixing its mode would not be enough, because
    // it may already contain their code.
    if (!isPrivateDirectory(own) || (fs.existsSync(directory) && !isPrivateDirectory(directory)))
      return undefined;
    fs.chmodSync(own, 0o700);
    return directory;
  } catch {
    return undefined;
  }
}

function userCaches() {
  const { XDG_CACHE_HOME: named = "", HOME: home = "" } = process.env;
  if (isAbsolute(named)) return named;
  // Under sudo, `$HOME` may belong to another user. In that case, use the home directory from the
  // system's user database.
  const isOwnHome = isAbsolute(home) && isPrivateDirectory(home);
  return join(isOwnHome ? home : require("node:os").userInfo().homedir, ".cache");
}

function makeDirectory(directory) {
  // `recursive` suppresses the error if the directory already exists.
  fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
}

/** Whether the current user owns the directory and can write to it. */
function isOurs(directory) {
  try {
    fs.accessSync(directory, fs.constants.W_OK);
    return process.getuid === undefined || fs.statSync(directory).uid === process.getuid();
  } catch {
    return false;
  }
}

/** Whether the path is a directory (not a symlink) that only the current user can write. */
function isPrivateDirectory(directory) {
  if (!isOurs(directory)) return false;
  const found = fs.lstatSync(directory);
  return found.isDirectory() && !mayOthersWrite(found);
}

/** Whether the directory and all its ancestors prevent other users from replacing our files. */
function hasSecureAncestors(directory) {
  if (process.getuid === undefined) return true;
  const found = fs.statSync(directory);
  if (found.uid !== 0 && found.uid !== process.getuid()) return false;
  if (mayOthersWrite(found) && (found.mode & STICKY) === 0) return false;
  return dirname(directory) === directory || hasSecureAncestors(dirname(directory));
}

function mayOthersWrite({ mode, uid, gid }) {
  // Windows has no POSIX modes, and user directories are private by default.
  if (process.getuid === undefined) return false;
  // Group write access is safe if the group contains only this user. Many systems give each user
  // such a "user private group", with a GID equal to the UID.
  const isOwnGroup = gid === uid && uid === process.getuid();
  return (mode & (isOwnGroup ? 0o002 : 0o022)) !== 0;
}

module.exports = { isOurs, privateCache };
