/**
 * Makes the bundles after an installation from the git URL, which contains only the sources. The
 * first start does it, in a second or two; later ones use the result.
 *
 * If the user owns the installed folder, the bundles are stored there, for everybody. Otherwise
 * they are stored in the user's private cache.
 */
"use strict";
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { tmpdir } = require("node:os");
const { join } = require("node:path");
const { isOurs, privateCache } = require("./private-cache.cjs");

const root = join(__dirname, "..", "..");

/**
 * @param installed - the folder for the bundles in the installation.
 * @returns the folder that contains them.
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

/** Differs after an upgrade. npm gives all files the same `mtime`, so that would not show one. */
function installationName() {
  const { ino, ctimeMs } = fs.statSync(__filename);
  return createHash("sha256").update(`${root} ${ino} ${ctimeMs}`).digest("hex").slice(0, 16);
}

module.exports = { bundleFolder };
