/**
 * A pnpm hook for vendored tarballs. It turns workspace dependencies into optional peer
 * dependencies, which resolve to the tarballs that the user's project has installed. pnpm, Yarn and
 * Bun would look up an ordinary dependency in the registry instead.
 */
"use strict";

function beforePacking(manifest) {
  for (const [name, range] of Object.entries(manifest.dependencies ?? {})) {
    if (!name.startsWith("@x/")) continue;
    delete manifest.dependencies[name];
    (manifest.peerDependencies ??= {})[name] = range;
    (manifest.peerDependenciesMeta ??= {})[name] = { optional: true };
  }
  return manifest;
}

module.exports = { hooks: { beforePacking } };
