/**
 * The files of the dashboard, by name. This file is empty: when the program is bundled,
 * `tools/run/bundle.mjs` replaces it by one with the built dashboard.
 */
export const bundledUi: Readonly<Record<string, string>> = {};
