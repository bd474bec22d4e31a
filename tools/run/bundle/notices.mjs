/** Generates third-party licence notices for the packages that esbuild includes in a bundle. */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { manifestOf, root } from "./workspace.mjs";

/** Name of the notices file, which is written next to the bundles. */
export const NOTICES_FILE = "THIRD-PARTY-NOTICES.txt";

const PACKAGE_DIRECTORY = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const LICENCE_FILE = /^(licen[sc]e|copying|notice)/i;

/** Formats one titled section of a notices file. */
export function noticeSection(title, text) {
  const rule = "-".repeat(80);
  return `${rule}\n${title}\n${rule}\n\n${text.replaceAll("\r\n", "\n").trim()}\n\n`;
}

/** Collects the third-party packages that contribute code to one or more builds. */
export class Notices {
  #directories = new Set();

  /** The esbuild plugin that records the bundled packages. */
  plugin = {
    name: "notices",
    setup: (build) => {
      const { absWorkingDir = "." } = build.initialOptions;
      build.initialOptions.metafile = true;
      build.onEnd(({ metafile }) => {
        const outputs = Object.values(metafile?.outputs ?? {});
        for (const [path, used] of outputs.flatMap(({ inputs }) => Object.entries(inputs))) {
          const file = resolve(absWorkingDir, path).replaceAll("\\", "/");
          const [directory] = PACKAGE_DIRECTORY.exec(file) ?? [];
          if (directory !== undefined && used.bytesInOutput > 0)
            this.#directories.add(resolve(directory));
        }
        // Exclude this project, which is itself under `node_modules` when installed from git.
        this.#directories.delete(resolve(root));
      });
    },
  };

  /**
   * Returns the contents of {@link NOTICES_FILE}, or an empty string if the bundles contain only
   * our own code.
   *
   * @throws {Error} if a bundled package has no licence file, because we cannot redistribute it.
   */
  text() {
    if (this.#directories.size === 0) return "";
    const sections = new Set([...this.#directories].map(packageSection).sort());
    return `This software contains code of these packages.\n\n${[...sections].join("")}`;
  }
}

function packageSection(directory) {
  const { name, version, license } = manifestOf(".", directory);
  const files = readdirSync(directory).filter((file) => LICENCE_FILE.test(file));
  if (files.length === 0)
    throw new Error(`${name} is bundled, but ${directory} has no licence file`);
  const texts = files.sort().map((file) => readFileSync(join(directory, file), "utf8"));
  return noticeSection(`${name} ${version} (${license})`, texts.join("\n"));
}
