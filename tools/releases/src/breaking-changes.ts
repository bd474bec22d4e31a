/** Detects breaking API changes by compiling generated checks against the current packages. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { compilerScript } from "./tsc-path.ts";
import { compatibilityProgram } from "./compatibility-program.ts";

const tool = fileURLToPath(new URL("..", import.meta.url));

/**
 * @param records - each release's full API record, keyed by release name.
 * @param against - whether to check the built packages (faster) or their sources.
 * @returns a message for each breaking change, including the compiler's diagnostic.
 */
export function findBreakingChanges(
  records: ReadonlyMap<string, readonly string[]>,
  against: "build" | "sources",
): string[] {
  const programs = new Map(
    [...records].map(([name, lines]) => [name, compatibilityProgram(lines)]),
  );
  const folder = mkdtempSync(join(tool, "node_modules", ".promises-"));
  try {
    for (const [name, program] of programs) {
      writeFileSync(join(folder, `${name}.mts`), program.map(({ code }) => code).join("\n"));
    }
    return compile(folder, against).map((error) => {
      const [, name = "", line, text] =
        /^(.*)\.mts\((\d+),\d+\): error \w+: (.*)/s.exec(error) ?? [];
      const fault = programs.get(name)?.[Number(line) - 1]?.fault;
      return fault === undefined ? error : `${name}: ${fault}\n  ${text}`;
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function compile(cwd: string, against: "build" | "sources"): string[] {
  const project = {
    extends: join(tool, "../../tsconfig.tests.json"),
    compilerOptions: {
      noUnusedLocals: false,
      noUnusedParameters: false,
      erasableSyntaxOnly: false,
      customConditions: against === "sources" ? ["@x/source"] : [],
    },
    include: ["*.mts"],
  };
  writeFileSync(join(cwd, "tsconfig.json"), JSON.stringify(project));
  const words = [compilerScript, "--pretty", "false"];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: "utf8" });
  return status === 0 ? [] : `${stdout}${stderr}`.trim().split(/\n(?=\S)/);
}
