/**
 * Lists each package's exports. It parses the sources with regular expressions, and so relies on
 * the layout that the code formatter produces.
 */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { packageFolders, root } from "../../run/workspace.mjs";

/** One name that a file exports. */
export interface ExportedName {
  readonly name: string;
  /** `function`, `class`, `const`, `interface` or `type`. */
  readonly kind: string;
  /** The declaration's docstring, with each paragraph on one line. */
  readonly docstring: string;
  /** The text of the `@deprecated` tag on the export or its declaration, if any. */
  readonly advice: string | undefined;
}

/** A public entry point of a package. */
export interface PublicEntry {
  /** The import specifier, such as `@x/serf/node`. */
  readonly specifier: string;
  readonly file: string;
}

/** A published package that has importable entry points. */
export interface Library {
  readonly name: string;
  readonly folder: string;
  readonly entries: readonly PublicEntry[];
}

interface Manifest {
  readonly name: string;
  readonly private?: boolean;
  readonly exports?: Readonly<Record<string, { readonly "@x/source"?: string }>>;
}

const DOCSTRING = String.raw`(\/\*\*(?:(?!\*\/)[^])*\*\/\s*)?`;
const DECLARATION = new RegExp(
  String.raw`^${DOCSTRING}^export (?:async |abstract )?(function|class|const|interface|type)\*? (\w+)`,
  "gm",
);
const LIST = /^(import|export)(?: type)? \{([^}]*)\}(?: from "([^"]+)")?/gm;
const LISTED = new RegExp(String.raw`${DOCSTRING}(?:type )?(\w+)(?: as (\w+))?`, "g");
const EXPORT_ALL = /^export \* from "([^"]+)"/gm;

/** The published packages with all their entry points, including internal entry points. */
const packages = packageFolders().flatMap((name: string): Library[] => {
  const directory = join(root, name);
  const manifest = JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as Manifest;
  const entries = Object.entries(manifest.exports ?? {}).flatMap(([path, { "@x/source": file }]) =>
    file ? [{ specifier: manifest.name + path.slice(1), file: join(directory, file) }] : [],
  );
  return manifest.private || entries.length === 0
    ? []
    : [{ name: manifest.name, folder: directory, entries }];
});

/** The published packages with only their public entry points. */
export const libraries: readonly Library[] = packages.map((each) => ({
  ...each,
  entries: each.entries.filter(({ specifier }) => !specifier.endsWith("/internal")),
}));

const known = new Map<string, readonly ExportedName[]>();

/**
 * Lists the names that a source file exports, following re-exports. Results are cached.
 *
 * @throws {Error} if the declaration of a name is not found.
 */
export function exportedNames(file: string): readonly ExportedName[] {
  const names = known.get(file) ?? readNames(file);
  known.set(file, names);
  return names;
}

function readNames(file: string): readonly ExportedName[] {
  const source = readFileSync(file, "utf8");
  const declared = [...source.matchAll(DECLARATION)].map(([, comment, kind = "", name = ""]) => {
    return { name, kind, docstring: textOf(comment), advice: deprecationOf(comment) };
  });
  const listed = [...source.matchAll(LIST)].flatMap(([, direction, list = "", from]) =>
    [...list.matchAll(LISTED)].map(([, comment, name = "", alias = name]) => {
      return { direction, from, comment, name, alias };
    }),
  );
  const forwarded = listed
    .filter(({ direction }) => direction === "export")
    .map((each) => {
      const { name, from = "" } =
        listed.find(({ alias, from }) => alias === each.name && from !== undefined) ?? each;
      const found = exportedNames(resolve(file, each.from ?? from)).find(
        (other) => other.name === name,
      );
      if (found === undefined) throw new Error(`${file} exports ${name}, which was not found`);
      return { ...found, name: each.alias, advice: deprecationOf(each.comment) ?? found.advice };
    });
  const whole = [...source.matchAll(EXPORT_ALL)].flatMap(([, from = ""]) =>
    exportedNames(resolve(file, from)),
  );
  // Keep only the first overload of a function, which carries the docstring.
  return [...declared, ...forwarded, ...whole].filter(
    ({ name }, at, all) => all.findIndex((other) => other.name === name) === at,
  );
}

function resolve(file: string, from: string): string {
  if (from.startsWith(".")) return join(dirname(file), from);
  const entries = packages.flatMap((each) => each.entries);
  const entry = entries.find(({ specifier }) => specifier === from);
  if (entry === undefined) throw new Error(`${file} exports from ${from}, which is no entry`);
  return entry.file;
}

function textOf(comment = ""): string {
  return comment
    .replaceAll(/^\/\*\*|\*\/\s*$/g, "")
    .replaceAll(/^ *\* ?/gm, "")
    .trim()
    .replaceAll(/(?<!\n)\n(?!\n)/g, " ");
}

function deprecationOf(comment: string | undefined): string | undefined {
  return /@deprecated\b(.*)/.exec(textOf(comment))?.[1]?.trim();
}
