import { existsSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { Mutant } from "../src/mutants.ts";
import { chosen, judgeSurvivors, readPages, scoreOf, withFigures } from "../src/results-page.ts";

const PAGE = `# Title

## one

| file       | decides | mutants | killed | score   | tried      |
| ---------- | ------- | ------- | ------ | ------- | ---------- |
| \`a.ts\`     | what    | 4       | 3      | 75.0 %  | 2026-01-01 |
| \`deep/b.ts\` | when    | –       | –      | –       | –          |
| **all**    |         | 4       | 3      | 75.0 %  | 2026-01-01 |

## two

| file   | decides | mutants | killed | score   | tried      |
| ------ | ------- | ------- | ------ | ------- | ---------- |
| \`a.ts\` | who     | 1       | 1      | 100.0 % | 2026-01-01 |
`;
const SURVIVORS = `# Title

## one

No difference.

\`\`\`text
a.ts › f › x → y
a.ts › f › y → x
\`\`\`

For speed.

\`\`\`text
deep/b.ts › g › x → y
\`\`\`
`;
const [one = { name: "", files: [], explained: new Set<string>() }, two] = readPages(
  PAGE,
  SURVIVORS,
);

function mutant(name: string, fate: Mutant["fate"]): Mutant {
  return { file: name.split(" ")[0] ?? "", line: 1, name, fate };
}

describe("the results page", () => {
  it("is parsed into packages, files and accepted survivors", () => {
    expect([one.name, one.files]).toEqual(["one", ["a.ts", "deep/b.ts"]]);
    expect([...one.explained]).toEqual([
      "a.ts › f › x → y",
      "a.ts › f › y → x",
      "deep/b.ts › g › x → y",
    ]);
    expect(two).toEqual({ name: "two", files: ["a.ts"], explained: new Set() });
  });

  it("is updated with new file scores and the package total", () => {
    const tried = [mutant("deep/b.ts 1", "killed"), mutant("deep/b.ts 2", "survived")];
    const page = withFigures(PAGE, "one", tried, "2026-02-02");

    expect(page).toContain("| `a.ts`     | what    | 4       | 3      | 75.0 %  | 2026-01-01 |");
    expect(page).toContain("| `deep/b.ts` | when    | 2       | 1      | 50.0 %  | 2026-02-02 |");
    expect(page).toContain("| **all**    |         | 6       | 4      | 66.7 %  | 2026-02-02 |");
    expect(page.slice(page.indexOf("## two"))).toBe(PAGE.slice(PAGE.indexOf("## two")));
  });

  it("lists only existing files, covers every survivor's file, and has passing scores", () => {
    const text = readFileSync(new URL("../results.md", import.meta.url), "utf8");
    const root = new URL("../../../packages/", import.meta.url);
    const sections = readPages(
      text,
      readFileSync(new URL("../survivors.md", import.meta.url), "utf8"),
    );
    const paths = sections.flatMap(({ files, name }) => files.map((file) => `${name}/src/${file}`));
    const strange = sections.flatMap(({ explained, files }) =>
      [...explained].filter((name) => !files.includes(name.split(" › ")[0] ?? "")),
    );
    const scores = [...text.matchAll(/^\| \*\*all\*\*.* ([\d.]+) % /gm)].map(([, score]) =>
      Number(score),
    );

    expect(paths.filter((path) => !existsSync(new URL(path, root)))).toEqual([]);
    expect(paths.length).toBeGreaterThan(60);
    expect(strange).toEqual([]);
    // Only vivaldi and gossip-broadcast have recorded results.
    expect(scores.map((score) => score >= 85)).toEqual([true, true]);
  });
});

describe("package and file selection", () => {
  it("selects everything by default, applies filters and rejects unknown names", () => {
    const filesOf = (names: readonly string[], ends: readonly string[]): unknown =>
      chosen(readPages(PAGE, SURVIVORS), names, ends).map(({ files, name }) => [name, ...files]);

    expect(filesOf([], [])).toEqual([
      ["one", "a.ts", "deep/b.ts"],
      ["two", "a.ts"],
    ]);
    expect(filesOf(["two"], [])).toEqual([["two", "a.ts"]]);
    expect(filesOf([], ["b.ts"])).toEqual([["one", "deep/b.ts"]]);
    expect(() => filesOf(["three"], [])).toThrow("no package or file three");
    expect(() => filesOf(["two"], ["b.ts"])).toThrow("no package or file b.ts");
  });
});

describe("evaluating a run", () => {
  const mutants = [
    mutant("a.ts › f › x → y", "survived"),
    mutant("a.ts › f › y → x", "killed"),
    mutant("a.ts › h › x → y", "survived"),
  ];

  it("reports unexplained survivors and outdated entries for the mutated files", () => {
    const { outdated, unexplained } = judgeSurvivors(mutants, { ...one, files: ["a.ts"] });

    expect(unexplained.map(({ name }) => name)).toEqual(["a.ts › h › x → y"]);
    expect(outdated).toEqual(["a.ts › f › y → x"]);
  });

  it("computes the mutation score", () => {
    expect(scoreOf(mutants.slice(0, 2))).toEqual({ killed: 1, percent: 50 });
    expect(scoreOf([])).toEqual({ killed: 0, percent: 100 });
  });
});
