/**
 * Parses Stryker's report and gives each mutant a stable name. A name consists of the file, the
 * enclosing declaration and the change, so unrelated edits do not affect it.
 */

/** A source mutation and its test outcome. */
export interface Mutant {
  /** Path relative to the package's `src` directory. */
  readonly file: string;
  /** The mutant's line number when the report was generated. */
  readonly line: number;
  /**
   * A stable name, of the form `file › declaration › original → replacement`.
   *
   * Duplicate names get a suffix such as `(2)`.
   */
  readonly name: string;
  /** The test outcome. A mutant that causes a timeout counts as killed. */
  readonly fate: "killed" | "survived" | "ignored";
}

/** The subset of mutation-testing-report-schema version 2 that this tool reads. */
export interface StrykerReport {
  readonly files: Readonly<Record<string, StrykerFile>>;
}

interface StrykerFile {
  readonly source: string;
  readonly mutants: readonly StrykerMutant[];
}

interface StrykerMutant {
  readonly status: string;
  readonly replacement?: string;
  readonly mutatorName: string;
  readonly location: { readonly start: SourcePoint; readonly end: SourcePoint };
}

interface SourcePoint {
  /** One-based. */
  readonly line: number;
  /** One-based. */
  readonly column: number;
}

/** Code snippets in a mutant's name are truncated to this many characters. */
const PART_LIMIT = 100;

/**
 * Lists all mutants in a report, grouped by file and sorted by position in the file.
 *
 * @throws {Error} if the report comes from an unfinished run.
 */
export function mutantsOf(report: StrykerReport): Mutant[] {
  return Object.entries(report.files).flatMap(([path, file]) => mutantsOfFile(path, file));
}

function mutantsOfFile(path: string, { source, mutants }: StrykerFile): Mutant[] {
  const file = path.replace(/^.*?\/src\//, "");
  const lines = source.split("\n");
  const seen = new Map<string, number>();
  return mutants
    .toSorted((a, b) => comparePoints(a.location.start, b.location.start))
    .map((mutant) => {
      const { start } = mutant.location;
      const place = placeOf(lines, start.line - 1);
      const change = `${truncate(textOf(lines, mutant))} → ${truncate(mutant.replacement ?? mutant.mutatorName)}`;
      const bare = [file, place, change].join(" › ");
      const count = (seen.get(bare) ?? 0) + 1;
      seen.set(bare, count);
      const name = count === 1 ? bare : `${bare} (${count})`;
      return { file, line: start.line, name, fate: outcomeOf(mutant.status) };
    });
}

function comparePoints(a: SourcePoint, b: SourcePoint): number {
  return a.line - b.line || a.column - b.column;
}

/** Maps Stryker's final statuses to outcomes. */
const OUTCOMES: Readonly<Record<string, Mutant["fate"]>> = {
  Killed: "killed",
  // A mutant that fails to load counts as detected.
  RuntimeError: "killed",
  Timeout: "killed",
  Survived: "survived",
  NoCoverage: "survived",
  Ignored: "ignored",
};

function outcomeOf(status: string): Mutant["fate"] {
  const fate = OUTCOMES[status];
  if (fate === undefined) {
    throw new Error(`a mutant is ${status}: the run did not finish, start it again`);
  }
  return fate;
}

function textOf(lines: readonly string[], { location: { start, end } }: StrykerMutant): string {
  const whole = lines.slice(start.line - 1, end.line).join("\n");
  const after = (lines[end.line - 1] ?? "").length - (end.column - 1);
  return whole.slice(start.column - 1, whole.length - after);
}

function truncate(text: string): string {
  const single = text.replaceAll(/\s+/g, " ").trim();
  return single.length <= PART_LIMIT ? single : `${single.slice(0, PART_LIMIT - 1)}…`;
}

const TOP_LEVEL =
  /^(?:export )?(?:abstract )?(?:async )?(?:function\*?|class|const|let) (?<name>[\w$]+)/;
const CLASS_MEMBER =
  /^ {2}(?:(?:static|readonly|override|async|get|set|accessor) )*\*?(?<name>#?[\w$]+|\[[\w.]+\])(?:[(<:;=?]| =|$| \{)/;

/**
 * Returns the name of the function, constant or class member that contains a line. It relies on the
 * formatter's indentation: none for top-level declarations, and two spaces for class members.
 */
export function placeOf(lines: readonly string[], index: number): string {
  let member: string | undefined;
  for (let at = index; at >= 0; at -= 1) {
    const line = lines[at] ?? "";
    member ??= CLASS_MEMBER.exec(line)?.groups?.["name"];
    const top = TOP_LEVEL.exec(line)?.groups?.["name"];
    if (top === undefined) continue;
    const isInClass = /^(?:export )?(?:abstract )?class /.test(line) && at < index;
    return isInClass && member !== undefined ? `${top}.${member}` : top;
  }
  return "the module";
}
