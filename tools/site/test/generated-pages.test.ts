import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { format } from "oxfmt";
import { describe, expect, it } from "vitest";
import site from "../../../docs/.vitepress/config.ts";
import { callsPage } from "../src/http-and-rpc-page.ts";
import { commandsPage } from "../src/commands-page.ts";
import { markdownTable } from "../src/markdown-table.ts";
import { settingsPage } from "../src/settings-page.ts";

const docs = fileURLToPath(new URL("../../../docs/", import.meta.url));

/** Formats Markdown in the same way as `npm run format`. */
async function formatted(markdown: string): Promise<string> {
  return (await format("page.md", markdown)).code;
}

describe("generated pages", () => {
  it("match the agent's setting definitions", async () => {
    const page = await formatted(settingsPage());

    expect(page).toMatch(/`retry_join` +\| `-retry-join` +\| `retryJoin` +\| array of strings/);
    await expect(page).toMatchFileSnapshot(`${docs}configuration.md`);
  });

  it("match the CLI's command definitions", async () => {
    const page = await formatted(await commandsPage());

    expect(page).toContain("## serf force-leave");
    await expect(page).toMatchFileSnapshot(`${docs}commands.md`);
  });

  it("list every HTTP endpoint and RPC command", async () => {
    const page = await formatted(callsPage());

    expect(page).toContain("### POST /v1/events");
    expect(page).toMatch(/`get-coordinate` +\| `Node` string/);
    await expect(page).toMatchFileSnapshot(`${docs}calls.md`);
  });
});

describe("markdownTable", () => {
  it("escapes a pipe character in a cell", () => {
    expect(markdownTable(["a"], [["x|y"]])).toEqual(["| a |", "| --- |", "| x\\|y |"]);
  });
});

describe("the site", () => {
  it("has a page for every sidebar link", () => {
    const links = site.themeConfig.sidebar.flatMap(({ items }) => items.map(({ link }) => link));
    const root = join(docs, "..");
    const missing = links.filter((link) => {
      const page = link.endsWith("/") ? `${link}README.md` : `${link}.md`;
      return !existsSync(join(root, page));
    });

    expect(missing).toEqual([]);
  });
});
