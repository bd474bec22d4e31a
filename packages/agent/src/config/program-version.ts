import manifest from "../../package.json" with { type: "json" };

/** The release version, which all packages share. */
export const programVersion: string = manifest.version;
