/**
 * The records in `records/`. Each file has only the lines that differ from the releases before it.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** The folder of the records. Their names sort in the order of the releases. */
export const recordFolder: string = fileURLToPath(new URL("../records", import.meta.url));

/** Stands in place of the entry point of a type that is not exported. */
export const UNEXPORTED = "-";

/** Matches the members of a class that its instances do not have. */
export const STATIC: RegExp = /^(static |constructor\()/;

/** What lines call an entry point: `swim_node` for `@x/swim/node`. */
export function namespaceOf(entry: string): string {
  return entry.replace("@x/", "").replaceAll(/\W/g, "_");
}

/** The complete lines of each release, oldest first. */
export function readReleases(): Map<string, readonly string[]> {
  const releases = new Map<string, readonly string[]>();
  const lines = new Map<string, string>();
  for (const file of readdirSync(recordFolder)
    .filter((name) => name.endsWith(".tsv"))
    .toSorted()) {
    for (const line of readFileSync(join(recordFolder, file), "utf8").trim().split(/\r?\n/)) {
      lines.set(line.replace(/\t\w+( \w+).*/, "$1"), line);
    }
    releases.set(file.replace(/^\d+-|\.tsv$/g, ""), [...lines.values()]);
  }
  return releases;
}
