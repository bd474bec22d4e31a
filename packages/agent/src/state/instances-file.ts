/**
 * Keeps what tags cannot: registered instances, the times and accounts of drains, the drains of single
 * instances, and the last reports to `ttl` checks.
 *
 * The file is beside the snapshot, or else beside the tags file, and exists only while it has
 * something to keep. Only the agent's account may read it, since a check may hold secrets.
 */
import { rm } from "node:fs/promises";
import { errnoText, readJson, readTextFile, refuseSpecialFile, replaceFile } from "@x/serf/node";
import type { Drain } from "../rpc/service-calls.ts";
import type { TtlReport } from "../services/checks/ttl-check.ts";

const VERSION = 1;
const NEW_FILE_MODE = 0o600;

/** The content of the file. */
export interface SavedInstances {
  /** From which it was read, for errors. */
  readonly path?: string;
  /** The entries as they were registered. */
  readonly registered: readonly unknown[];
  readonly drains: readonly Drain[];
  readonly reports: readonly (TtlReport & { readonly check: string })[];
}

/** What a missing file holds. */
export const NOTHING_SAVED: SavedInstances = { registered: [], drains: [], reports: [] };

/** The type of each field of a list's items. A `?` allows it to be absent. */
const ITEM_TYPES = {
  registered: {},
  drains: {
    reason: "string",
    service: "string?",
    id: "string?",
    account: "string?",
    sinceMs: "number?",
    untilMs: "number?",
  },
  reports: { check: "string", state: "string", output: "string", timeMs: "number" },
} as const;

/** Whether this setting names a file that keeps something. People give the null device for none. */
export async function keepsState(path: string): Promise<boolean> {
  if (path === "") return false;
  return refuseSpecialFile(path).then(
    () => true,
    () => false,
  );
}

/** @returns `undefined` if the agent has no place for the file. */
export async function instancesFilePath(config: {
  readonly snapshotPath: string;
  readonly tagsFile: string;
}): Promise<string | undefined> {
  for (const path of [config.snapshotPath, config.tagsFile]) {
    if (await keepsState(path)) return `${path}.instances`;
  }
  return undefined;
}

/** @throws {Error} that names the file and its fault. */
export async function readInstancesFile(path: string | undefined): Promise<SavedInstances> {
  if (path === undefined) return NOTHING_SAVED;
  try {
    await refuseSpecialFile(path);
    return { ...parseInstances(readTextFile(path).text), path };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // If the folder is wrong, the snapshot or tags file itself says so.
    if (code === "ENOENT" || code === "ENOTDIR" || code === "ENAMETOOLONG") return NOTHING_SAVED;
    throw new Error(
      `Failed to read ${path}: ${errnoText(error)}. Without this file the agent starts, but ` +
        "forgets registered instances and the drains of single instances",
      { cause: error },
    );
  }
}

function parseInstances(text: string): SavedInstances {
  const saved = Object(readJson(text)) as Readonly<Record<string, unknown>>;
  if (saved["version"] !== VERSION) throw new Error(`it is no file of version ${VERSION}`);
  for (const [list, types] of Object.entries(ITEM_TYPES)) {
    const items = saved[list];
    const isValid = (item: Readonly<Record<string, unknown>> | null): boolean =>
      Object.entries(types).every(([key, type]: [string, string]) =>
        item?.[key] === undefined ? type.endsWith("?") : type.startsWith(typeof item[key]),
      );
    if (!Array.isArray(items) || !items.every(isValid)) throw new Error(`'${list}' is damaged`);
  }
  const { registered, drains, reports } = saved as unknown as SavedInstances;
  return { registered, drains, reports };
}

/** Writes the file again when its content has changed. Changes during a write share the next one. */
export class InstancesFile {
  readonly #path: string | undefined;
  readonly #content: () => SavedInstances;
  readonly #onFault: (text: string) => void;
  #written: string;
  #lastFault = "";
  #last: Promise<boolean> = Promise.resolve(true);
  #isWaiting = false;

  /** @param ports - `onFault` gets each fault once. */
  constructor(
    file: { readonly path: string | undefined; readonly saved: SavedInstances },
    ports: { readonly content: () => SavedInstances; readonly onFault: (text: string) => void },
  ) {
    this.#path = file.path;
    this.#written = textOf(file.saved);
    this.#content = ports.content;
    this.#onFault = ports.onFault;
  }

  /** Never rejects. @returns whether a restart finds the present content. */
  save(): Promise<boolean> {
    if (this.#isWaiting) return this.#last;
    this.#isWaiting = true;
    this.#last = this.#last.then(() => {
      this.#isWaiting = false;
      return this.#write();
    });
    return this.#last;
  }

  async #write(): Promise<boolean> {
    if (this.#path === undefined) return false;
    const text = textOf(this.#content());
    if (text === this.#written) return true;
    try {
      if (text === textOf(NOTHING_SAVED)) await rm(this.#path, { force: true });
      else await replaceFile(this.#path, text, NEW_FILE_MODE);
      [this.#written, this.#lastFault] = [text, ""];
      return true;
    } catch (error) {
      // A machine with a full or broken disk must still announce and drain its services.
      const fault = `Failed to write ${this.#path}: ${errnoText(error)}`;
      if (fault !== this.#lastFault) this.#onFault(fault);
      this.#lastFault = fault;
      return false;
    }
  }
}

function textOf({ registered, drains, reports }: SavedInstances): string {
  return `${JSON.stringify({ version: VERSION, registered, drains, reports }, undefined, 2)}\n`;
}
