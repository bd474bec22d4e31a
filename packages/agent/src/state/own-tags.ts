/**
 * The tags of an agent's own member, apart from those of its instances. They come from three sources,
 * which last for different times:
 *
 * | source                         | after a reload      | after a restart                    |
 * | ------------------------------ | ------------------- | ---------------------------------- |
 * | the configuration, `serf tags` | the configuration's | the configuration's                |
 * | a drain                        | kept                | kept in a file beside the snapshot |
 * | `serf check`                   | kept                | set again by it                    |
 *
 * With a tags file, all of them are kept in it instead.
 */
import { isDeepStrictEqual } from "node:util";
import type { Tags } from "@x/serf";
import { isDrainTag, type TagChange } from "@x/serf/services";
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import type { WriteLine } from "../log/line-limit.ts";
import { listedTags } from "../services/own/checked-list.ts";
import { drainFilePath, readDrainFile, writeDrainFile } from "./drain-file.ts";
import { keepsState } from "./instances-file.ts";
import { writeTagsFile } from "./tags-file.ts";

type TagsConfig = Pick<CompleteAgentConfig, "tags" | "tagsFile" | "snapshotPath">;

/** Call `restore` first. */
export class OwnTags {
  readonly #log: WriteLine;
  #config: TagsConfig;
  /** Empty unless drains are kept beside the snapshot. */
  #drainPath = "";
  /** What the drain file holds. */
  #savedDrains: Tags = {};

  constructor(config: TagsConfig, log: WriteLine) {
    this.#config = config;
    this.#log = log;
  }

  /**
   * @param tags - those of the configuration or of the tags file.
   * @returns the same with the drains from before a restart.
   * @throws the text for the operator.
   */
  async restore(tags: Tags): Promise<Tags> {
    const { tagsFile, snapshotPath } = this.#config;
    if (tagsFile !== "" || !(await keepsState(snapshotPath))) return tags;
    this.#drainPath = drainFilePath(snapshotPath);
    this.#savedDrains = await readDrainFile(this.#drainPath);
    return { ...tags, ...this.#savedDrains };
  }

  /**
   * Stores what must survive a restart.
   *
   * @throws the text for the operator if the tags file cannot be written.
   */
  async save(tags: Tags): Promise<void> {
    const { tagsFile } = this.#config;
    if (tagsFile !== "") return writeTagsFile(tagsFile, tags);
    const drains = this.#runTimeDrains(tags);
    if (this.#drainPath === "" || isDeepStrictEqual(drains, this.#savedDrains)) return;
    try {
      await writeDrainFile(this.#drainPath, drains);
      this.#savedDrains = drains;
    } catch (error) {
      // A machine with a full or broken disk is one that its operator needs to drain.
      this.#log("ERR", `A restart will undo this change of the drain: ${(error as Error).message}`);
    }
  }

  /** Whether a restart keeps the drains in these tags. */
  keepsDrains(tags: Tags): boolean {
    if (this.#config.tagsFile !== "") return true;
    return isDeepStrictEqual(this.#runTimeDrains(tags), this.#savedDrains);
  }

  /** The tags that a reload makes of the present ones. */
  afterReload(config: TagsConfig, present: Tags): Tags {
    // Deviation: the reference empties the tags file here (agent specification §7).
    if (config.tagsFile !== "") return present;
    // The operator has ended a drain of the configuration, and has not changed it there since.
    const isEnded = ([tag, value]: [string, string]): boolean =>
      isDrainTag(tag) && !(tag in present) && value === this.#config.tags[tag];
    const configured = Object.entries(config.tags).filter((tag) => !isEnded(tag));
    return { ...Object.fromEntries(configured), ...this.#keptByReload(present) };
  }

  /**
   * Takes a new configuration.
   *
   * @param onWarning - gets the warning about discarded tags, as the log does.
   * @returns the change that gives the member its new tags.
   */
  reload(config: TagsConfig, present: Tags, onWarning?: (text: string) => void): TagChange {
    const next = this.afterReload(config, present);
    const changed = Object.entries(present).filter(([tag, value]) => value !== next[tag]);
    const discarded = changed
      .filter(([tag, value]) => value !== this.#config.tags[tag])
      .map((tag) => JSON.stringify(tag.join("=")));
    if (discarded.length > 0) {
      const advice = "To keep such tags, use -tags-file";
      const text = `Reload discards tags set at run time: ${discarded.join(", ")}. ${advice}`;
      this.#log("WARN", text);
      onWarning?.(text);
    }
    this.#config = config;
    const set = Object.entries(next).filter(([tag, value]) => value !== present[tag]);
    return { set: Object.fromEntries(set), deleted: changed.map(([tag]) => tag) };
  }

  #keptByReload(tags: Tags): Tags {
    return { ...this.#runTimeDrains(tags), ...listedTags(tags) };
  }

  /** A drain in the configuration ends when it is removed from there. */
  #runTimeDrains(tags: Tags): Tags {
    const isAtRunTime = ([tag, value]: [string, string]): boolean =>
      isDrainTag(tag) && value !== this.#config.tags[tag];
    return Object.fromEntries(Object.entries(tags).filter(isAtRunTime));
  }
}
