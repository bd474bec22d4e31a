/** Keeps the files of `state-files.ts` current, and knows what is wrong with them. */
import { existsSync } from "node:fs";
import { copyFile, rename } from "node:fs/promises";
import type { Tags } from "@x/serf";
import { errnoText } from "@x/serf/node/internal";
import {
  isDrainTag,
  keptTags,
  type MemberState,
  NOTHING_SAVED_TEXT,
  savedText,
  tagsWhere,
} from "@x/services/internal";
import type { WriteLine } from "../../log/line-limit.ts";
import { formatDrainFile } from "../../state/drain-file.ts";
import { StateFileWriter } from "../../state/state-file-writer.ts";
import { formatTagsFile } from "../../state/tags-file.ts";
import { QUARANTINE_SUFFIX, stateFileErrorStats } from "../state-file-errors.ts";
import type { StateFiles } from "./state-files.ts";

/** Whether a restart finds the present state. */
export interface Stored {
  /** Without files it finds nothing. */
  readonly hasFiles: boolean;
  /** Why it does not find the drains of the member and of names. */
  readonly tagsFault: string | undefined;
  /** The same for registered instances, reports, and all else about drains. */
  readonly instancesFault: string | undefined;
}

/** The files of one agent. It writes nothing before the first `save`. */
export class ServiceStore {
  readonly #found: StateFiles;
  readonly #log: WriteLine;
  readonly #tags: StateFileWriter | undefined;
  readonly #drains: StateFileWriter | undefined;
  readonly #instances: StateFileWriter | undefined;

  constructor(found: StateFiles, state: () => MemberState, log: WriteLine) {
    this.#found = found;
    this.#log = log;
    const kept = (
      path: string | undefined,
      written: string | undefined,
      content: () => string | undefined,
      empty = formatTagsFile({}),
    ): StateFileWriter | undefined => {
      const onFault = (fault: string | undefined): void => {
        if (fault === undefined) return log("INFO", `${path} is writable again`);
        const result =
          "The agent keeps retrying. Until the write succeeds, a restart will undo the latest changes";
        log("ERR", `Failed to write ${path}: ${fault}. ${result}`);
      };
      return path === undefined
        ? undefined
        : new StateFileWriter({ path, written, content, empty, onFault });
    };
    const { tagsPath, drainFile } = found;
    this.#tags = kept(tagsPath, formatTagsFile(found.fileTags), () =>
      formatTagsFile(keptTags(state())),
    );
    this.#drains = kept(found.drainPath, formatDrainFile(drainFile), () =>
      formatDrainFile({
        drains: tagsWhere(keptTags(state()), isDrainTag),
        tagsPath: tagsPath ?? drainFile.tagsPath,
        isCopy: this.#tags !== undefined && this.#tags.fault === undefined,
      }),
    );
    this.#instances = kept(
      found.instancesPath,
      savedText(found.saved),
      () => savedText(state().saved),
      NOTHING_SAVED_TEXT,
    );
  }

  /** Whether a restart finds the drains that are tags, as far as it is known now. */
  get persistsTags(): boolean {
    const { hasFiles, tagsFault } = this.#stored;
    return hasFiles && tagsFault === undefined;
  }

  /** For the statistics, in which the doctor finds them. */
  get faults(): Tags {
    const files = [this.#tags ?? [], this.#drains ?? [], this.#instances ?? []].flat();
    return stateFileErrorStats({
      unwritten: files.flatMap(({ path, fault }) => (fault === undefined ? [] : { path, fault })),
      setAside: files
        .map(({ path }) => path + QUARANTINE_SUFFIX)
        .filter((path) => existsSync(path)),
    });
  }

  /**
   * Gives damaged files another name, so that the next write does not destroy what is left of them.
   * A file of which the start has skipped entries is copied there.
   */
  async setAside({ hasSkipped }: { readonly hasSkipped: boolean }): Promise<void> {
    const move = async (path: string, what: string, act: typeof rename): Promise<void> => {
      const aside = path + QUARANTINE_SUFFIX;
      const result = await act(path, aside).then(
        () => `The original is saved as ${aside}`,
        (error: unknown) => `The original cannot be saved as ${aside}: ${errnoText(error)}`,
      );
      this.#log("ERR", `${path} ${what}. ${result}`);
    };
    const { damaged, instancesPath, warnings } = this.#found;
    for (const text of warnings) this.#log("WARN", text);
    for (const { path, fault } of damaged) {
      await move(path, `is corrupt (${fault}), so the agent starts without it`, rename);
    }
    if (hasSkipped && instancesPath)
      await move(instancesPath, "has entries that are skipped", copyFile);
  }

  /**
   * Writes the tags file before the member has this state.
   *
   * @throws the reference's text. The file still has the old tags then.
   */
  async writeTagsAhead(state: MemberState): Promise<void> {
    await this.#tags?.writeAhead(formatTagsFile(keptTags(state))).catch((error: unknown) => {
      const text = `Failed to write tags file: open ${this.#found.tagsPath}: ${errnoText(error)}`;
      throw new Error(text, { cause: error });
    });
  }

  /** Never rejects: a machine with a full or broken disk must still announce and drain its services. */
  async save(): Promise<Stored> {
    // The drain file says whether the tags file is written.
    const saveTags = async (): Promise<void> => {
      await this.#tags?.save();
      await this.#drains?.save();
    };
    await Promise.all([saveTags(), this.#instances?.save()]);
    return this.#stored;
  }

  async close(): Promise<void> {
    await this.#tags?.close();
    await Promise.all([this.#drains?.close(), this.#instances?.close()]);
  }

  get #stored(): Stored {
    const faultOf = (file: StateFileWriter | undefined): string | undefined =>
      file?.fault && `the agent cannot write ${file.path}: ${file.fault}`;
    return {
      hasFiles: this.#found.keeps !== "nothing",
      tagsFault: faultOf(this.#tags) ?? faultOf(this.#drains),
      instancesFault: faultOf(this.#instances),
    };
  }
}
