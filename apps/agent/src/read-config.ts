/** Reads the configuration of a command line, with the key that `-encrypt` points to. */
import { hostname } from "node:os";
import { examineConfig, type ExaminedFiles } from "@x/agent/internal";
import { readEncryptWord } from "@x/agent/flags/internal";

/** A configuration that may have faults. */
export interface ReadConfig extends ExaminedFiles {
  /** The command line with the key itself. A reload uses it, since standard input comes only once. */
  readonly words: readonly string[];
}

/** @throws {FlagError} if the words are not valid flags. */
export async function readConfig(given: readonly string[]): Promise<ReadConfig> {
  let words: readonly string[];
  const faults: string[] = [];
  try {
    words = await readEncryptWord(given);
  } catch (error) {
    faults.push(`Error reading the encryption key: ${(error as Error).message}`);
    // The last value of a flag wins, and an empty one is ignored.
    words = [...given, "-encrypt="];
  }
  const examined = examineConfig(words, hostname);
  return { ...examined, faults: [...faults, ...examined.faults], words };
}
