import { readFileSync } from "node:fs";
import { join } from "node:path";
import { format } from "oxfmt";
import { expect, it } from "vitest";
import site from "../../../docs/.vitepress/config.ts";
import { root } from "../../run/bundle/workspace.mjs";
import { files } from "../../tidy/test/project-files.ts";
import { commandsBlocks } from "../src/commands-page.ts";
import { httpBlocks } from "../src/http-page.ts";
import { optionsBlocks } from "../src/options-page.ts";
import { rpcBlocks } from "../src/rpc-page.ts";
import { settingsBlocks } from "../src/settings-page.ts";

const GENERATED = /(?<=<!-- Generated .* -->)[^]*(?=<!-- End of generated text\. -->)/;

it.each([
  ["commands.md", commandsBlocks],
  ["configuration.md", settingsBlocks],
  ["http.md", httpBlocks],
  ["library-options.md", optionsBlocks],
  ["rpc.md", rpcBlocks],
])("the generated part of %s matches the source", async (name, blocks) => {
  const path = join(root, "docs/reference", name);
  const [before, after] = readFileSync(path, "utf8").split(GENERATED);

  const { code } = await format(name, [before, ...(await blocks()), after].join("\n\n"));

  expect(after).toBeDefined();
  await expect(code).toMatchFileSnapshot(path);
});

it("the sidebar links to every page of the manual", () => {
  const links = site.themeConfig.sidebar.flatMap(({ items }) =>
    items.map(({ link }) => `${link}.md`),
  );
  const pages = files("docs").filter((path) => /^docs\/(\w+\/)?[a-z\d-]+\.md$/.test(path));

  expect(pages).toContain("docs/tour.md");
  expect(pages.filter((path) => !links.includes(`/${path}`))).toEqual([]);
});
