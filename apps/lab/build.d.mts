/** Builds the lab and returns the path of its HTML file. */
export function buildLab(): Promise<string>;
