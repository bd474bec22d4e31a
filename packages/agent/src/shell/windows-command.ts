/** Decides how to run a program and its arguments on Windows, which has no `exec`. */
import { access } from "node:fs/promises";
import { extname, resolve } from "node:path";
import { type Command, shellWord } from "./shell.ts";

/** The commands that cmd.exe implements itself. */
const BUILTINS: ReadonlySet<string> = new Set(
  `assoc break call cd chdir cls color copy date del dir dpath echo endlocal erase exit for ftype goto
  if keys md mkdir mklink move path pause popd prompt pushd rd rem ren rename rmdir set setlocal
  shift start time title type ver verify vol`.split(/\s+/),
);
const DEFAULT_EXTENSIONS = ".com;.exe;.bat;.cmd";

/**
 * Returns the command that runs `args`. An executable is spawned directly, so that it receives its
 * arguments unchanged. Builtins and other files, such as batch files, need cmd.exe.
 *
 * @throws {Error} if the program does not exist. cmd.exe would report that only as exit code 1.
 */
export async function windowsCommand(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<Command> {
  const [program = ""] = args;
  const quote = (arg: string): string => shellWord(arg, { platform: "win32", env });
  // Builtins do not remove quotes from their name, switches or numbers.
  if (BUILTINS.has(program.toLowerCase())) {
    return args.map((arg) => (/^[\w./:\\-]+$/.test(arg) ? arg : quote(arg))).join(" ");
  }
  const file = await findProgram(program, env);
  if (file === undefined) throw new Error(`${program}: program not found`);
  return /\.(com|exe)$/i.test(file) ? [file, ...args.slice(1)] : args.map(quote).join(" ");
}

/** Searches as cmd.exe does: the working directory and then `PATH`, trying each of `PATHEXT`. */
async function findProgram(program: string, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  // In a worker thread, the names in `process.env` are case-sensitive.
  const path = /[\\/:]/.test(program) ? "" : (env["PATH"] ?? env["Path"] ?? "");
  const extensions = (env["PATHEXT"] ?? DEFAULT_EXTENSIONS)
    .toLowerCase()
    .split(";")
    .filter(Boolean);
  if (extname(program) !== "") extensions.unshift("");
  for (const directory of new Set(["", ...path.replaceAll('"', "").split(";")])) {
    for (const extension of extensions) {
      const file = resolve(directory, program + extension);
      if (await exists(file)) return file;
    }
  }
  return undefined;
}

/** Uses `access`, because `stat` fails on the aliases of programs from the Microsoft Store. */
function exists(file: string): Promise<boolean> {
  return access(file).then(
    () => true,
    () => false,
  );
}
