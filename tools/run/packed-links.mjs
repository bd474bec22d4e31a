// @ts-check
/** Repairs the links of packed Markdown files, most of whose targets are not in `node_modules`. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { create, extract } from "tar";

/** A fenced code block, a code span, or a link. Code is matched only so that it is skipped. */
const CODE_OR_LINK = /^```[^]*?^```|`[^`\n]*`|\[((?:`[^`\n]*`|[^[\]`])*)\]\(([^)\s]+)\)/gm;

/**
 * Rewrites the relative links whose targets are not in the package.
 *
 * @param {string} markdown
 * @param {object} page
 * @param {string} page.directory - the page's directory, relative to the repository root.
 * @param {(path: string) => boolean} page.isPacked - takes a path relative to the repository root.
 * @param {string | undefined} page.sourceUrl - the URL of the repository root. Without it, a link
 *   becomes plain text with the target's path.
 * @returns {string}
 */
export function resolveLinks(markdown, { directory, isPacked, sourceUrl }) {
  return markdown.replace(CODE_OR_LINK, (match, text, target) => {
    if (target === undefined || /^(#|[a-z]+:)/.test(target)) return match;
    const resolved = posix.join(directory, target);
    const path = resolved.replace(/#.*/, "");
    if (isPacked(path)) return match;
    if (sourceUrl !== undefined) return `[${text}](${sourceUrl}/${resolved})`;
    return `${text} (\`${resolved}\`)`;
  });
}

/**
 * Copies a package's tarball, and applies {@link resolveLinks} to each Markdown file in it.
 *
 * @param {string} from
 * @param {string} to
 * @param {string} packageDirectory - relative to the repository root.
 * @param {string | undefined} sourceUrl
 */
export function copyWithResolvedLinks(from, to, packageDirectory, sourceUrl) {
  const cwd = mkdtempSync(join(tmpdir(), "serf-links-"));
  try {
    /** @type {Map<string, number | undefined>} */
    const modes = new Map();
    extract({
      file: from,
      cwd,
      sync: true,
      onReadEntry: ({ path, mode }) => modes.set(path, mode),
    });
    /** @param {string} path */
    const isPacked = (path) =>
      path.startsWith(`${packageDirectory}/`) &&
      existsSync(join(cwd, "package", path.slice(packageDirectory.length)));
    for (const entry of modes.keys()) {
      if (!entry.endsWith(".md")) continue;
      const directory = posix.dirname(packageDirectory + entry.slice("package".length));
      const markdown = readFileSync(join(cwd, entry), "utf8");
      writeFileSync(join(cwd, entry), resolveLinks(markdown, { directory, isPacked, sourceUrl }));
    }
    create(
      {
        file: to,
        cwd,
        sync: true,
        gzip: true,
        portable: true,
        // The same sources must give the same tarball, whatever the time, umask and platform.
        mtime: new Date("1985-10-26T08:15:00Z"),
        onWriteEntry({ path, stat }) {
          if (stat) stat.mode = modes.get(path) ?? stat.mode;
        },
      },
      [...modes.keys()],
    );
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
