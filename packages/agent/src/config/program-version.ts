import manifest from "../../package.json" with { type: "json" };

/** The version of this program. All packages have the same. */
export const programVersion: string = manifest.version;
