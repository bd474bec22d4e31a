/** Generates a package's `API.md`, which lists the signature of every public export. */
import {
  type ExportedName,
  exportedNames,
  type Library,
  type PublicEntry,
} from "./exported-names.ts";
import { signatureOf } from "./signatures.ts";

const VALUE_KINDS = new Set(["function", "class", "const"]);

/** Renders the page from the package's declarations and docstrings. */
export function apiPage({ name, entries }: Library): string {
  const isFirst = ({ specifier }: PublicEntry): number => Number(specifier === `${name}/node`);
  const all = entries
    .toSorted((a, b) => isFirst(b) - isFirst(a))
    .map(({ specifier, file }) => {
      const names = exportedNames(file).toSorted((a, b) => a.name.localeCompare(b.name, "en"));
      return { specifier, file, names };
    });
  const sections = all.flatMap(({ specifier, file, names }) => {
    const current = names.filter(({ advice }) => advice === undefined);
    const lines = current
      .toSorted((a, b) => Number(VALUE_KINDS.has(b.kind)) - Number(VALUE_KINDS.has(a.kind)))
      .flatMap((each) => [
        "",
        `### ${each.name}`,
        "",
        summaryOf(each),
        "",
        "```ts",
        signatureOf(file, each.name),
        "```",
      ]);
    return lines.length === 0 ? [] : ["", `## ${specifier}`, ...lines];
  });
  const deprecated = all.flatMap(({ specifier, names }) =>
    [...new Set(names.flatMap(({ advice }) => advice ?? []))].map((advice) => {
      const these = names.filter((each) => each.advice === advice).map((each) => code(each.name));
      return `- ${these.join(", ")} from ${code(specifier)}. ${advice}`;
    }),
  );
  return [
    `# ${name} API reference`,
    "",
    "<!-- Generated from the source by `npx vitest run tools/site -u`. -->",
    "",
    "This page lists every public export, grouped by import path. See [the README](README.md) for an introduction, and [Library options](../../docs/reference/library-options.md) for default values. " +
      "Import paths that end in `/internal` are not public API and may change in any release.",
    ...sections,
    ...(deprecated.length === 0
      ? []
      : [
          "",
          "## Deprecated",
          "",
          "These exports still work, but new code should not use them.",
          "",
        ]),
    ...deprecated,
    "",
  ].join("\n");
}

/**
 * Returns the first sentence of an export's docstring, or an empty string if it has no docstring.
 */
export function summaryOf({ docstring }: ExportedName): string {
  const [text = ""] = docstring
    .replaceAll(/\{@link ([^}]+)\}/g, "`$1`")
    .split(/\n|(?:^| )@(?!x\/)/);
  return text.split(/(?<=\.) (?=[A-Z`])/, 1).join("");
}

function code(text: string): string {
  return `\`${text}\``;
}
