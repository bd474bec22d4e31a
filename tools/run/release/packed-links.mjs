// @ts-check
/** Repairs the links of packed Markdown files, most of whose targets are not in `node_modules`. */
import { posix } from "node:path";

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
