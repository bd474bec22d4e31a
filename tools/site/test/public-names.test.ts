/** Checks that every public export is either documented or deprecated with migration advice. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { format } from "oxfmt";
import { describe, expect, it } from "vitest";
import { exportedNames, libraries } from "../src/exported-names.ts";
import { apiPage, summaryOf } from "../src/api-page.ts";
import { optionsPage } from "../src/options-page.ts";

it("discovers the published packages", () => {
  expect(libraries.map(({ name }) => name)).toEqual(expect.arrayContaining(["@x/serf", "@x/cli"]));
});

it("prints signatures without bodies or private members", () => {
  const pages = libraries.map(apiPage).join("\n");

  expect(pages).toMatch(/^function startSwim\(\w+\?: StartSwimOptions\): Promise<RunningSwim>;$/m);
  expect(pages).not.toMatch(/[ .]#[a-z]/);
});

it("lists the library options with their types and defaults", async () => {
  const page = optionsPage();

  expect(page).toContain(
    "| `probeIntervalMs`<br>`number` | lan `1000`, wan `5000`, local `1000` |",
  );
  expect(page).toContain("| `refinement.memorySize`<br>`number` | `128` |");
  // The default of `bind` is taken from the option's docstring.
  expect(page).toContain("| `bind`<br>`string` | `0.0.0.0:7946` |");
  const { code } = await format("page.md", page);
  await expect(code).toMatchFileSnapshot("../../../docs/reference/library-options.md");
});

describe.each(libraries)("$name", (library) => {
  it("has an up-to-date API.md that the README links to", async () => {
    const { code } = await format("page.md", apiPage(library));

    await expect(code).toMatchFileSnapshot(join(library.folder, "API.md"));
    expect(readFileSync(join(library.folder, "README.md"), "utf8")).toContain("](API.md)");
  });

  describe.each(library.entries)("$specifier", ({ specifier, file }) => {
    it("uses named exports, with `export *` only for deprecated APIs", () => {
      const heads = readFileSync(file, "utf8").match(/^export .*/gm) ?? [];
      const isRead =
        /^export \* from "[./]+compat\/|^export (type )?\{|^export (async )?(function|class|const|interface|type) \w/;

      expect(heads.filter((head) => !isRead.test(head))).toEqual([]);
      expect(exportedNames(file).length).toBeGreaterThanOrEqual(heads.length);
    });

    it("has a docstring or deprecation advice for every export", () => {
      const unexplained = exportedNames(file).filter((each) =>
        each.advice === undefined
          ? summaryOf(each) === "" || each.docstring.includes("@internal")
          : each.advice === "",
      );

      expect(unexplained.map(({ name }) => `${name} of ${specifier}`)).toEqual([]);
    });
  });
});
