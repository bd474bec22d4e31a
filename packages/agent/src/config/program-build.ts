/** Describes this build of the program. The bundler and the AOT compiler replace this file. */

/**
 * A short hash of the code, which distinguishes builds of the same version. It is `undefined` in
 * the unbundled packages.
 */
export const programBuild: string | undefined = undefined;

/** Whether the program is a standalone binary that was compiled ahead of time to machine code. */
export const isAheadOfTime: boolean = false;
