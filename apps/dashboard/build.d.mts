import type { Plugin } from "esbuild";

/** Writes the page into `dist/`. */
export function buildDashboard(): Promise<void>;
/** Builds the dashboard in memory and returns the file contents, keyed by file name. */
export function dashboardFiles(plugins?: readonly Plugin[]): Promise<{
  readonly files: Readonly<Record<string, string>>;
}>;
