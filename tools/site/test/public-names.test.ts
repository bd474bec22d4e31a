/** Checks that every public export is either documented or deprecated with migration advice. */
import { expect, it } from "vitest";
import { descriptionOf, entryPoints, exportedNames, tagText } from "../src/exported-names.ts";

const names = entryPoints.flatMap(({ specifier, file }) =>
  exportedNames(file).map((each) => ({ ...each, specifier })),
);

it("every export has a docstring or deprecation advice", () => {
  const unexplained = names.filter(({ advice, symbol }) =>
    advice === undefined
      ? descriptionOf(symbol) === "" || tagText(symbol, "internal") !== undefined
      : advice === "",
  );

  expect(unexplained.map(({ name, specifier }) => `${name} of ${specifier}`)).toEqual([]);
});

it("a deprecated re-export is deprecated only under its own import path", () => {
  const find = (path: string): object | undefined =>
    names.find(({ name, specifier }) => name === "endpointText" && specifier === path);

  expect(find("@x/swim/address")).toHaveProperty("advice", "Import it from `@x/swim/node`.");
  expect(find("@x/swim/node")).toHaveProperty("advice", undefined);
});
