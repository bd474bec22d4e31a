import { expect, it } from "vitest";
import { libraryOptions } from "../src/library-options.ts";

it("lets every optional option be undefined, except for keys and tokens", () => {
  const strict = libraryOptions().filter((each) => !each.isRequired && !each.acceptsUndefined);

  expect([...new Set(strict.map(({ name }) => name))].toSorted()).toEqual([
    "authKey",
    "encryptKey",
    "keyring",
    "keyringPath",
    "servicesToken",
  ]);
});
