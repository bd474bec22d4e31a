/**
 * A pnpm hook that adjusts a package's `package.json` as it is packed into a tarball. The file in
 * the repository is not changed.
 */
"use strict";
const { GITHUB_REPOSITORY, GITHUB_SERVER_URL = "https://github.com" } = process.env;

module.exports = {
  hooks: {
    beforePacking(manifest) {
      // These fields are only needed for development.
      delete manifest.devDependencies;
      delete manifest.scripts;
      // Also declare workspace dependencies as peer dependencies, so that users can install our
      // unpublished tarballs together. pnpm would try to fetch an ordinary dependency from the
      // registry, but it resolves a peer dependency from the user's project.
      const ours = Object.entries(manifest.dependencies ?? {}).filter(([name]) =>
        name.startsWith("@x/"),
      );
      if (ours.length > 0) manifest.peerDependencies = Object.fromEntries(ours);
      // Point the manifest at the repository in which the workflow runs, which may be a fork. npm
      // rejects a provenance statement that comes from a different repository than the manifest
      // names.
      if (GITHUB_REPOSITORY !== undefined) {
        manifest.repository.url = `git+${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}.git`;
      }
      return manifest;
    },
  },
};
