import type { Plugin } from "esbuild";

/** Writes the page into `dist/`. */
export function buildDashboard(): Promise<void>;
/** Makes the files without writing them: the text of each by its name. */
export function dashboardFiles(plugins?: readonly Plugin[]): Promise<{
  readonly files: Readonly<Record<string, string>>;
}>;
