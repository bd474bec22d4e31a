/**
 * VitePress configuration. `npm run docs` builds the site into `docs/.vitepress/dist`.
 *
 * The site uses the repository's Markdown files unchanged. Links to source files point to
 * `REPOSITORY_URL` if it is set, and become plain text otherwise.
 */
import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { posix } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../", import.meta.url));
const repository = process.env["REPOSITORY_URL"];

const packages = [
  "vivaldi",
  "gossip-broadcast",
  "swim",
  "serf",
  "services",
  "shards",
  "agent",
  "gateway",
  "cli",
];

interface Token {
  type: string;
  tag: string;
  attrs: [name: string, value: string][] | null;
  attrGet(name: string): string | null;
  attrSet(name: string, value: string): void;
}

/** The subset of the markdown-it API that this file uses. */
interface MarkdownIt {
  readonly core: {
    readonly ruler: {
      push(
        name: string,
        rule: (state: {
          env: { relativePath?: string };
          tokens: { type: string; info: string; content: string; children: Token[] | null }[];
        }) => void,
      ): void;
    };
  };
}

/**
 * Converts a link to a directory, or to its README, into a link to the directory's index page on
 * the site. Returns `undefined` for any other link.
 */
function indexPageLink(directory: string, target: string): string | undefined {
  const [, path = "", anchor = ""] = /^([^#]*?)(?:README\.md)?(#.*)?$/.exec(target) ?? [];
  const page = posix.join(directory, path, "README.md");
  // The site excludes all READMEs under `tools/` except for scenarios and simulator.
  if (/^tools\/(?!scenarios|simulator)/.test(page) || !existsSync(posix.join(root, page)))
    return undefined;
  return `${path === "" || path.endsWith("/") ? path || "./" : `${path}/`}${anchor}`;
}

/** Rewrites directory links to index pages, and source links to repository URLs or plain text. */
function linkSources(markdown: MarkdownIt): void {
  markdown.core.ruler.push("link-sources", ({ env, tokens }) => {
    const directory = posix.dirname(env.relativePath ?? "");
    const links = tokens
      .flatMap(({ children }) => children ?? [])
      .filter(({ type }) => type === "link_open" || type === "link_close");
    let isPlain = false;
    for (const link of links) {
      if (link.type === "link_close") {
        if (isPlain) link.tag = "span";
        isPlain = false;
        continue;
      }
      const target = link.attrGet("href") ?? "";
      if (/^[a-z]+:|^#/.test(target)) continue;
      const page = indexPageLink(directory, target);
      if (page !== undefined) {
        link.attrSet("href", page);
        continue;
      }
      if (/\.md(#|$)/.test(target)) continue;
      if (repository === undefined) {
        isPlain = true;
        link.tag = "span";
        link.attrs = null;
      } else {
        link.attrSet("href", `${repository}/tree/main/${posix.join(directory, target)}`);
      }
    }
  });
}

/** Stops Vue from evaluating `{{ … }}` in inline code, which would leave the page blank. */
function keepBraces(markdown: MarkdownIt): void {
  markdown.core.ruler.push("keep-braces", ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      if (token.type === "code_inline") token.attrSet("v-pre", "");
    }
  });
}

/** Replaces each Mermaid code block with the `MermaidDiagram` component from `theme/index.mjs`. */
function drawDiagrams(markdown: MarkdownIt): void {
  markdown.core.ruler.push("draw-diagrams", ({ tokens }) => {
    for (const token of tokens) {
      if (token.type !== "fence" || token.info !== "mermaid") continue;
      token.type = "html_block";
      token.content = `<MermaidDiagram source="${encodeURIComponent(token.content)}" />\n`;
    }
  });
}

/**
 * Resolves the `mermaid` import for Vite. `npx` installs Mermaid next to VitePress, outside the
 * repository, so Vite would not find it otherwise.
 */
function resolveMermaid(id: string): string | undefined {
  if (id !== "mermaid") return undefined;
  return createRequire(realpathSync(process.argv[1] ?? "")).resolve(id);
}

/**
 * Converts a heading to the anchor that GitHub would give it. Links in the Markdown files use
 * GitHub's anchors, and VitePress's own anchors treat numbers and punctuation differently.
 */
function githubAnchor(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-");
}

export default {
  title: "Serf in TypeScript",
  description: "Cluster membership, failure detection and service discovery over gossip.",
  srcDir: "..",
  srcExclude: [
    "**/node_modules/**",
    ".changeset/**",
    "tools/!(scenarios|simulator)/**",
    "**/test/**",
    "**/dist/**",
  ],
  outDir: "./.vitepress/dist",
  cacheDir: "./.vitepress/cache",
  cleanUrls: true,
  rewrites: { "README.md": "index.md", ":folder(.*)/README.md": ":folder/index.md" },
  markdown: {
    anchor: { slugify: githubAnchor },
    config(markdown: MarkdownIt): void {
      linkSources(markdown);
      keepBraces(markdown);
      drawDiagrams(markdown);
    },
  },
  vite: { plugins: [{ name: "resolve-mermaid", resolveId: resolveMermaid }] },
  themeConfig: {
    search: {
      provider: "local",
      options: {
        miniSearch: {
          searchOptions: {
            combineWith: "AND",
            // Rank pages about internals lower, because users rarely search for them.
            boostDocument: (id: string) =>
              /\/(?:reference|decisions|bench|tools)\/|DEVIATIONS|CONTRIBUTING|evidence/.test(id)
                ? 0.2
                : 1,
          },
        },
      },
    },
    outline: [2, 3],
    sidebar: [
      {
        text: "Introduction",
        items: [
          { text: "Overview", link: "/" },
          { text: "Getting started", link: "/docs/tour" },
          { text: "Installation", link: "/docs/install" },
          { text: "Load balancing with HAProxy", link: "/examples/recipes/haproxy/" },
          { text: "Migrating from HashiCorp Serf", link: "/docs/migration" },
          { text: "Comparison with alternatives", link: "/docs/comparison" },
        ],
      },
      {
        text: "Operations",
        items: [
          { text: "Production deployment", link: "/docs/production" },
          { text: "Service discovery and health checks", link: "/docs/services" },
          { text: "DNS and templates", link: "/docs/gateway" },
          { text: "Joining a cluster", link: "/docs/joining" },
          { text: "Recipes", link: "/examples/recipes/" },
          { text: "Consul compatibility", link: "/docs/consul" },
          { text: "HTTP API and metrics", link: "/docs/http" },
          { text: "Dashboard", link: "/docs/dashboard" },
          { text: "Troubleshooting", link: "/docs/troubleshooting" },
          { text: "Operating a cluster", link: "/docs/operating" },
          { text: "Tuning failure detection", link: "/docs/tuning" },
          { text: "Gossip encryption", link: "/docs/encryption" },
          { text: "Security", link: "/SECURITY" },
          { text: "Kubernetes", link: "/docs/kubernetes" },
          { text: "Upgrading", link: "/docs/upgrading" },
        ],
      },
      {
        text: "Libraries",
        items: [
          { text: "Using the libraries", link: "/docs/library" },
          { text: "RPC clients", link: "/docs/rpc" },
          ...packages.map((name) => ({ text: `@x/${name}`, link: `/packages/${name}/` })),
        ],
      },
      {
        text: "Reference",
        items: [
          { text: "Commands", link: "/docs/commands" },
          { text: "Agent configuration", link: "/docs/configuration" },
          { text: "Library options", link: "/docs/library-options" },
          { text: "HTTP and RPC API", link: "/docs/calls" },
          { text: "Limits", link: "/docs/limits" },
          { text: "Glossary", link: "/docs/glossary" },
          { text: "Installation reference", link: "/docs/details/install" },
          { text: "Services reference", link: "/docs/details/services" },
          { text: "DNS and templates reference", link: "/docs/details/gateway" },
          { text: "Joining reference", link: "/docs/details/joining" },
        ],
      },
      {
        text: "Internals",
        items: [
          { text: "Architecture", link: "/docs/architecture" },
          { text: "Simulation results", link: "/docs/evidence" },
          { text: "Benchmarks", link: "/docs/bench/cluster" },
          { text: "Fault injection", link: "/docs/bench/fault-injection" },
          { text: "Protocol reference", link: "/docs/reference/" },
          { text: "Wire extensions", link: "/docs/reference/wire-extensions" },
          { text: "Contributing", link: "/CONTRIBUTING" },
          { text: "Releasing", link: "/docs/releasing" },
        ],
      },
    ],
  },
};
