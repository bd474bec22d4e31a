/** The dashboard files by name. `tools/run/bundle/bundle.mjs` replaces this placeholder at build time. */
export const bundledUi: Readonly<Record<string, string>> = {};
