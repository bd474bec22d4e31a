/**
 * Builds the bundles on the first run after an installation from git, which contains only sources.
 * The build takes a second or two, and later runs reuse the result.
 *
 * If the current user owns the installation directory, the bundles are stored there for all users.
 * Otherwise they are stored in the user's private cache.
 */
"use strict";
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { tmpdir } = require("node:os");
const { join } = require("node:path");
const { isOurs, privateCache } = require("./private-cache.cjs");

const root = join(__dirname, "..", "..");

/**
 * Builds the bundles if necessary, and returns their directory.
 *
 * @param installed - the bundle directory inside the installation.
 */
async function bundleFolder(installed) {
  const folder = isOurs(root) ? installed : privateCache(installationName());
  if (folder === undefined) return temporaryBundles();
  if (!fs.existsSync(join(folder, "load-bundle.cjs"))) await fill(folder);
  return folder;
}

async function fill(folder) {
  const { bundleProgram } = await import("./bundle.mjs");
  await bundleProgram("serf", folder);
}

/** Fallback for users without a private cache: builds on every run, and cleans up at exit. */
async function temporaryBundles() {
  const folder = fs.mkdtempSync(join(tmpdir(), "serf-"));
  process.on("exit", () => fs.rmSync(folder, { recursive: true, force: true }));
  await fill(folder);
  return folder;
}

/** Returns a cache key that changes on upgrade. It avoids `mtime`, which npm sets to a constant. */
function installationName() {
  const { ino, ctimeMs } = fs.statSync(__filename);
  return createHash("sha256").update(`${root} ${ino} ${ctimeMs}`).digest("hex").slice(0, 16);
}

module.exports = { bundleFolder };
