/**
 * The documentation as a searchable site: `npm run docs` writes it to `docs/.vitepress/dist`.
 *
 * The pages are those of the repository, so that they read the same there. Links to source files
 * lead to `REPOSITORY_URL` if it is set, and are plain text otherwise.
 */
import { existsSync } from "node:fs";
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

/** What VitePress hands to `markdown.config`, as far as it is used here. */
interface MarkdownIt {
  readonly core: {
    readonly ruler: {
      push(
        name: string,
        rule: (state: {
          env: { relativePath?: string };
          tokens: { children: Token[] | null }[];
        }) => void,
      ): void;
    };
  };
}

/** @returns the link to a folder's page if `target` is that folder or its README. */
function folderPage(folder: string, target: string): string | undefined {
  const [, path = "", anchor = ""] = /^([^#]*?)(?:README\.md)?(#.*)?$/.exec(target) ?? [];
  const page = posix.join(folder, path, "README.md");
  // The READMEs of tools are no pages.
  if (/^tools\/(?!simulat)/.test(page) || !existsSync(posix.join(root, page))) return undefined;
  return `${path === "" || path.endsWith("/") ? path || "./" : `${path}/`}${anchor}`;
}

/**
 * Makes links to folders lead to their pages, and links to files that are no pages to the
 * repository, or to nowhere.
 */
function linkSources(markdown: MarkdownIt): void {
  markdown.core.ruler.push("link-sources", ({ env, tokens }) => {
    const folder = posix.dirname(env.relativePath ?? "");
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
      const page = folderPage(folder, target);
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
        link.attrSet("href", `${repository}/tree/main/${posix.join(folder, target)}`);
      }
    }
  });
}

/** Keeps Vue from running a template's `{{ … }}` in inline code, which would leave the page empty. */
function keepBraces(markdown: MarkdownIt): void {
  markdown.core.ruler.push("keep-braces", ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      if (token.type === "code_inline") token.attrSet("v-pre", "");
    }
  });
}

export default {
  title: "Serf in TypeScript",
  description: "Cluster membership, failure detection, events, queries and network coordinates.",
  srcDir: "..",
  srcExclude: [
    "**/node_modules/**",
    ".changeset/**",
    "tools/!(simulate|simulator)/**",
    "**/test/**",
    "**/dist/**",
  ],
  outDir: "./.vitepress/dist",
  cacheDir: "./.vitepress/cache",
  cleanUrls: true,
  rewrites: { "README.md": "index.md", ":folder(.*)/README.md": ":folder/index.md" },
  markdown: {
    config(markdown: MarkdownIt): void {
      linkSources(markdown);
      keepBraces(markdown);
    },
  },
  themeConfig: {
    search: {
      provider: "local",
      options: {
        miniSearch: {
          searchOptions: {
            combineWith: "AND",
            // What a user looks for is seldom in the pages about the inside.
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
        text: "Start",
        items: [
          { text: "Overview", link: "/" },
          { text: "Tour", link: "/docs/tour" },
          { text: "Install", link: "/docs/install" },
          { text: "A load balancer on one machine", link: "/examples/recipes/haproxy/" },
          { text: "From HashiCorp Serf", link: "/docs/migration" },
          { text: "Comparison", link: "/docs/comparison" },
        ],
      },
      {
        text: "Run a site",
        items: [
          { text: "A production site", link: "/docs/production" },
          { text: "Services, checks and drain", link: "/docs/services" },
          { text: "DNS and templates", link: "/docs/gateway" },
          { text: "Joining and restarts", link: "/docs/joining" },
          { text: "Recipes", link: "/examples/recipes/" },
          { text: "Tools that read Consul", link: "/docs/consul" },
          { text: "HTTP and metrics", link: "/docs/http" },
          { text: "Dashboard", link: "/docs/dashboard" },
          { text: "Doctor", link: "/docs/troubleshooting" },
          { text: "Change an agent", link: "/docs/operating" },
          { text: "Encryption", link: "/docs/encryption" },
          { text: "Security", link: "/SECURITY" },
          { text: "Kubernetes", link: "/docs/kubernetes" },
          { text: "Upgrading", link: "/docs/upgrading" },
        ],
      },
      {
        text: "Build on it",
        items: [
          { text: "In a Node program", link: "/docs/library" },
          { text: "The RPC port", link: "/docs/rpc" },
          ...packages.map((name) => ({ text: `@x/${name}`, link: `/packages/${name}/` })),
        ],
      },
      {
        text: "Look up",
        items: [
          { text: "Commands", link: "/docs/commands" },
          { text: "Configuration", link: "/docs/configuration" },
          { text: "HTTP and RPC calls", link: "/docs/calls" },
          { text: "Limits", link: "/docs/limits" },
          { text: "Glossary", link: "/docs/glossary" },
          { text: "Installing in detail", link: "/docs/details/install" },
          { text: "Services in detail", link: "/docs/details/services" },
          { text: "DNS and templates in detail", link: "/docs/details/gateway" },
          { text: "Joining in detail", link: "/docs/details/joining" },
        ],
      },
      {
        text: "How it works",
        items: [
          { text: "Architecture", link: "/docs/architecture" },
          { text: "Evidence", link: "/docs/evidence" },
          { text: "Speed", link: "/docs/bench/cluster" },
          { text: "A bad day", link: "/docs/bench/fault-injection" },
          { text: "The protocols", link: "/docs/reference/" },
          { text: "Contributing", link: "/CONTRIBUTING" },
          { text: "Releasing", link: "/docs/releasing" },
        ],
      },
    ],
  },
};
