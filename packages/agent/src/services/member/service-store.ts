/** Keeps the files of `saved-files.ts` current, and knows what is wrong with them. */
import { existsSync } from "node:fs";
import { copyFile, rename } from "node:fs/promises";
import type { Tags } from "@x/serf";
import { errnoText } from "@x/serf/node/internal";
import { keptTags, type MemberState, savedText } from "@x/services/internal";
import type { WriteLine } from "../../log/line-limit.ts";
import { KeptFile } from "../../state/kept-file.ts";
import { tagsText } from "../../state/tags-file.ts";
import { ASIDE_ENDING, fileFaultStats } from "../file-faults.ts";
import type { SavedFiles } from "./saved-files.ts";

/** Whether a restart finds the present state. */
export interface Stored {
  /** The drains of the member and of names. */
  readonly hasTags: boolean;
  /** Registered instances, reports, and all else about drains. */
  readonly hasInstances: boolean;
}

/** The files of one agent. It writes nothing before the first `save`. */
export class ServiceStore {
  readonly #found: SavedFiles;
  readonly #log: WriteLine;
  readonly #tags: KeptFile | undefined;
  readonly #instances: KeptFile | undefined;

  constructor(found: SavedFiles, state: () => MemberState, log: WriteLine) {
    this.#found = found;
    this.#log = log;
    const kept = (
      path: string | undefined,
      written: string | undefined,
      content: () => string | undefined,
    ): KeptFile | undefined => {
      const onFault = (fault: string | undefined): void => {
        if (fault === undefined) return log("INFO", `${path} is written again`);
        const result = "The agent keeps trying. Until then, a restart will undo the last changes";
        log("ERR", `Failed to write ${path}: ${fault}. ${result}`);
      };
      return path === undefined ? undefined : new KeptFile({ path, written, content, onFault });
    };
    this.#tags = kept(found.tagsPath, this.#textOf(found.keptTags ?? {}), () =>
      this.#textOf(keptTags(state())),
    );
    this.#instances = kept(found.instancesPath, savedText(found.saved), () =>
      savedText(state().saved),
    );
  }

  /** Whether a restart finds the drains that are tags, as far as it is known now. */
  get keepsTags(): boolean {
    return this.#tags !== undefined && this.#tags.fault === undefined;
  }

  /** For the statistics, in which the doctor finds them. */
  get faults(): Tags {
    const files = [this.#tags ?? [], this.#instances ?? []].flat();
    return fileFaultStats({
      unwritten: files.flatMap(({ path, fault }) => (fault === undefined ? [] : { path, fault })),
      setAside: files.map(({ path }) => path + ASIDE_ENDING).filter((path) => existsSync(path)),
    });
  }

  /**
   * Gives damaged files another name, so that the next write does not destroy what is left of them.
   * A file of which the start has skipped entries is copied there.
   */
  async setAside({ hasSkipped }: { readonly hasSkipped: boolean }): Promise<void> {
    const move = async (path: string, what: string, act: typeof rename): Promise<void> => {
      const aside = path + ASIDE_ENDING;
      const result = await act(path, aside).then(
        () => `It is kept as ${aside}`,
        (error: unknown) => `It cannot be kept as ${aside}: ${errnoText(error)}`,
      );
      this.#log("ERR", `${path} ${what}. ${result}`);
    };
    const { damaged, instancesPath } = this.#found;
    for (const { path, fault } of damaged) {
      await move(path, `is damaged (${fault}), so the agent starts without it`, rename);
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
    if (this.#found.keeps !== "tags") return;
    await this.#tags?.writeAhead(this.#textOf(keptTags(state))).catch((error: unknown) => {
      const text = `Failed to write tags file: open ${this.#found.tagsPath}: ${errnoText(error)}`;
      throw new Error(text, { cause: error });
    });
  }

  /** Never rejects: a machine with a full or broken disk must still announce and drain its services. */
  async save(): Promise<Stored> {
    const [hasTags = false, hasInstances = false] = await Promise.all([
      this.#tags?.save(),
      this.#instances?.save(),
    ]);
    return { hasTags, hasInstances };
  }

  async close(): Promise<void> {
    await Promise.all([this.#tags?.close(), this.#instances?.close()]);
  }

  #textOf(tags: Tags): string | undefined {
    const isNeeded = this.#found.keeps === "tags" || Object.keys(tags).length > 0;
    return isNeeded ? tagsText(tags) : undefined;
  }
}
