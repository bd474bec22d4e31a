/**
 * Parses and updates `results.md`, which lists each package's files to mutate and their latest
 * scores. Also parses the accepted survivors in `survivors.md`.
 */
import type { Mutant } from "./mutants.ts";

/** What `results.md` and `survivors.md` list for one package. */
export interface PackageSection {
  readonly name: string;
  /** The files to mutate, relative to the package's `src` directory. */
  readonly files: readonly string[];
  /** The names of the mutants that `survivors.md` accepts as survivors. */
  readonly explained: ReadonlySet<string>;
}

/**
 * Parses the contents of `results.md` and `survivors.md`. Returns one entry per package, in the
 * order of `results.md`.
 */
export function readPages(results: string, survivors: string): readonly PackageSection[] {
  const reasons = sectionsOf(survivors);
  return Array.from(sectionsOf(results), ([name, section]) => {
    const lists = [...(reasons.get(name) ?? "").matchAll(/^```text\n(.+?)\n```$/gms)];
    return {
      name,
      files: [...section.matchAll(/^\| `(.+?)`/gm)].map(([, file = ""]) => file),
      explained: new Set(lists.flatMap(([, names = ""]) => names.split("\n"))),
    };
  });
}

/**
 * Splits a Markdown page at its `##` headings. The sections are keyed by heading, which is a
 * package name.
 */
function sectionsOf(page: string): ReadonlyMap<string, string> {
  const sections = page.split(/^## /m).slice(1);
  return new Map(sections.map((section) => [section.slice(0, section.indexOf("\n")), section]));
}

/**
 * Selects the packages in `names`, and within them the files whose paths end in one of `suffixes`.
 * An empty filter matches everything.
 *
 * @throws {TypeError} if a package or file is not listed in `results.md`.
 */
export function chosen(
  sections: readonly PackageSection[],
  names: readonly string[],
  suffixes: readonly string[],
): readonly PackageSection[] {
  const matches = (file: string, suffix: string): boolean => `/${file}`.endsWith(`/${suffix}`);
  const named = sections.filter(({ name }) => names.length === 0 || names.includes(name));
  const unknownName =
    names.find((name) => !named.some((section) => section.name === name)) ??
    suffixes.find(
      (suffix) => !named.some(({ files }) => files.some((file) => matches(file, suffix))),
    );
  if (unknownName !== undefined) {
    throw new TypeError(`no package or file ${unknownName}: see tools/mutation/results.md`);
  }
  return named
    .map((section) => ({
      ...section,
      files: section.files.filter(
        (file) => suffixes.length === 0 || suffixes.some((suffix) => matches(file, suffix)),
      ),
    }))
    .filter(({ files }) => files.length > 0);
}

/** Finds survivors that `survivors.md` does not list, and listed mutants that no longer survive. */
export function judgeSurvivors(
  mutants: readonly Mutant[],
  { explained, files }: PackageSection,
): { readonly unexplained: readonly Mutant[]; readonly outdated: readonly string[] } {
  const survivors = mutants.filter(({ fate }) => fate === "survived");
  const names = new Set(survivors.map(({ name }) => name));
  return {
    unexplained: survivors.filter(({ name }) => !explained.has(name)),
    outdated: [...explained].filter(
      (name) => !names.has(name) && files.some((file) => name.startsWith(`${file} › `)),
    ),
  };
}

/** Returns the kill count and mutation score. The score is 100 % if there are no mutants. */
export function scoreOf(mutants: readonly Pick<Mutant, "fate">[]): {
  readonly killed: number;
  readonly percent: number;
} {
  const killed = mutants.filter(({ fate }) => fate === "killed").length;
  return { killed, percent: mutants.length === 0 ? 100 : (100 * killed) / mutants.length };
}

/**
 * Returns the text of `results.md` with new scores in the rows of the mutated files and in the
 * package's total row.
 */
export function withFigures(
  page: string,
  packageName: string,
  mutants: readonly Mutant[],
  today: string,
): string {
  const section = sectionsOf(page).get(packageName) ?? "";
  const all = { count: 0, killed: 0 };
  const rows = section.replaceAll(/^\| (?:`.+`|\*\*all\*\*) .*$/gm, (row) => {
    const [file = "", decides = "", ...old] = row.split("|").slice(1, -1);
    const isSum = file.includes("**all**");
    const own = mutants.filter((mutant) => file.trim() === `\`${mutant.file}\``);
    const [count, killed] = isSum
      ? [all.count, all.killed]
      : own.length > 0
        ? [own.length, scoreOf(own).killed]
        : old.slice(0, 2).map((cell) => Number(cell) || 0);
    all.count += count ?? 0;
    all.killed += killed ?? 0;
    if (!isSum && own.length === 0) return row;
    const percent = (100 * (killed ?? 0)) / Math.max(1, count ?? 0);
    const results = [count, killed, `${percent.toFixed(1)} %`, today];
    // Keep the cell widths, so that the table does not need reformatting.
    const cells = results.map((result, index) => ` ${result} `.padEnd(old[index]?.length ?? 0));
    return `|${[file, decides, ...cells].join("|")}|`;
  });
  return page.replace(section, () => rows);
}
