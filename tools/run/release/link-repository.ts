/**
 * `node tools/run/release/link-repository.ts URL COMMIT`: points the published packages at the
 * repository that releases them. It edits the checkout, so run it only in a temporary one.
 *
 * npm accepts a provenance statement only from the repository that `repository.url` names, and a
 * relative link that leaves a package has no target once the package is installed.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { manifestOf, packageFolders, root } from "../bundle/workspace.mjs";

/** A fenced code block, a code span, or a link's target. Code is matched only to skip it. */
const CODE_OR_TARGET = /^```[^]*?^```|`[^`\n]*`|(?<=\]\()\.\.\/[^)\s]*(?=\))/gm;

/** Makes the links that leave a package absolute, in a page at the top of its directory. */
export function withAbsoluteLinks(markdown: string, directory: string, sourceUrl: string): string {
  return markdown.replace(CODE_OR_TARGET, (match) =>
    match.startsWith("`") ? match : `${sourceUrl}/${posix.join(directory, match)}`,
  );
}

if (import.meta.main) {
  const [, , url, commit] = process.argv;
  if (!url || !commit) throw new Error("specify the repository's URL and the released commit");
  for (const directory of packageFolders(["packages", "apps"])) {
    const manifest = manifestOf(directory);
    if (manifest["private"] === true) continue;
    const repository = { type: "git", url: `git+${url}.git`, directory };
    const text = JSON.stringify({ ...manifest, repository }, undefined, 2);
    writeFileSync(join(root, directory, "package.json"), `${text}\n`);
    for (const page of globSync("*.md", { cwd: join(root, directory) })) {
      const file = join(root, directory, page);
      const markdown = readFileSync(file, "utf8");
      writeFileSync(file, withAbsoluteLinks(markdown, directory, `${url}/blob/${commit}`));
    }
  }
}
