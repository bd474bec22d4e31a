/** The page `API.md` of a package: every name that programs may import. */
import {
  type ExportedName,
  exportedNames,
  type Library,
  type PublicEntry,
} from "./exported-names.ts";
import { markdownTable } from "./markdown-table.ts";

const VALUE_KINDS = new Set(["function", "class", "const"]);

/** The page, from the docstrings. */
export function namesPage({ name, entries }: Library): string {
  const isFirst = ({ specifier }: PublicEntry): number => Number(specifier === `${name}/node`);
  const all = entries
    .toSorted((a, b) => isFirst(b) - isFirst(a))
    .map(({ specifier, file }) => {
      const names = exportedNames(file).toSorted((a, b) => a.name.localeCompare(b.name, "en"));
      return { specifier, names };
    });
  const tables = all.flatMap(({ specifier, names }) => {
    const current = names.filter(({ advice }) => advice === undefined);
    const rows = current
      .toSorted((a, b) => Number(VALUE_KINDS.has(b.kind)) - Number(VALUE_KINDS.has(a.kind)))
      .map((each) => [code(each.name), kindText(each), summaryOf(each)]);
    if (rows.length === 0) return [];
    return ["", `## ${specifier}`, "", ...markdownTable(["name", "kind", "meaning"], rows)];
  });
  const deprecated = all.flatMap(({ specifier, names }) =>
    [...new Set(names.flatMap(({ advice }) => advice ?? []))].map((advice) => {
      const these = names.filter((each) => each.advice === advice).map((each) => code(each.name));
      return `- ${these.join(", ")} of ${code(specifier)}. ${advice}`;
    }),
  );
  return [
    `# The names of ${name}`,
    "",
    "<!-- Made from the docstrings: npx vitest run tools/site -u -->",
    "",
    "Start with [the README](README.md). Your editor shows more about each name. " +
      "Entries that end in `/internal` are for our own packages, and any version may change them.",
    ...tables,
    ...(deprecated.length === 0 ? [] : ["", "## Deprecated", "", "These keep working.", ""]),
    ...deprecated,
    "",
  ].join("\n");
}

/** The first sentence of a docstring; empty if it has none. */
export function summaryOf({ docstring }: ExportedName): string {
  const [text = ""] = docstring
    .replaceAll(/\{@link ([^}]+)\}/g, "`$1`")
    .split(/\n|(?:^| )@(?!x\/)/);
  return text.split(/(?<=\.) (?=[A-Z`])/, 1).join("");
}

function kindText({ kind }: ExportedName): string {
  return kind === "interface" ? "type" : kind === "const" ? "constant" : kind;
}

function code(text: string): string {
  return `\`${text}\``;
}
