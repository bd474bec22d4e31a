/**
 * A short hash of the code, which distinguishes builds of the same version. The bundler sets it by
 * replacing this file, so it is `undefined` in the unbundled packages.
 */
export const programBuild: string | undefined = undefined;
