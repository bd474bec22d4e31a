/**
 * Changes the manifest of a package when pnpm packs it. The files in the repository are not
 * changed.
 */
"use strict";
const { GITHUB_REPOSITORY, GITHUB_SERVER_URL = "https://github.com" } = process.env;

module.exports = {
  hooks: {
    beforePacking(manifest) {
      // These fields are only needed for development.
      delete manifest.devDependencies;
      delete manifest.scripts;
      // Also declare workspace dependencies as peers. pnpm fetches ordinary dependencies from the
      // registry but resolves peers from the project, so this lets users install unpublished
      // tarballs together.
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
