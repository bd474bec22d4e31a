/**
 * Changes the manifest of a package when pnpm packs it. The files in the repository are not
 * changed.
 */
"use strict";
const { GITHUB_REPOSITORY, GITHUB_SERVER_URL = "https://github.com" } = process.env;

module.exports = {
  hooks: {
    beforePacking(manifest) {
      // Only the project itself needs these.
      delete manifest.devDependencies;
      delete manifest.scripts;
      // pnpm asks the registry for every dependency, but takes a peer from the project if that has it.
      // So packed files can be added together while no registry has them.
      const ours = Object.entries(manifest.dependencies ?? {}).filter(([name]) =>
        name.startsWith("@x/"),
      );
      if (ours.length > 0) manifest.peerDependencies = Object.fromEntries(ours);
      // npm accepts a provenance statement only from the repository in the manifest, so a release
      // from a fork must name the fork.
      if (GITHUB_REPOSITORY !== undefined) {
        manifest.repository.url = `git+${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}.git`;
      }
      return manifest;
    },
  },
};
