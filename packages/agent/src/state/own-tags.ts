/**
 * The tags of an agent's own member. They come from four sources, which last for different times:
 *
 * | source                          | after a reload      | after a restart                    |
 * | ------------------------------- | ------------------- | ---------------------------------- |
 * | the configuration, `serf tags`  | the configuration's | the configuration's                |
 * | a drain                         | kept                | kept in a file beside the snapshot |
 * | `serf check`                    | kept                | set again by it                    |
 * | the checks, which overrule both | kept                | checked again, never stored        |
 *
 * With a tags file, the first three are kept in it instead.
 */
import { isDeepStrictEqual } from "node:util";
import type { QueryEvent, Tags } from "@x/serf";
import type { RunningSerf } from "@x/serf/node";
import { isDrainTag, type TagChange } from "@x/serf/services";
import { SwimError } from "@x/swim";
import { advertisedAddress } from "@x/swim/node";
import { AgentError } from "../agent-error.ts";
import type { AgentNetwork } from "../agent-network.ts";
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import type { LogLevel } from "../log/log-level.ts";
import { CHECK_QUERY } from "../services/check-query.ts";
import { listedTags } from "../services/checks/checked-list.ts";
import type * as Checks from "../services/checks/index.ts";
import { drainFilePath, readDrainFile, writeDrainFile } from "./drain-file.ts";
import { readTagsFile, writeTagsFile } from "./tags-file.ts";

type Log = (level: LogLevel, text: string) => void;
type TagsConfig = Pick<
  CompleteAgentConfig,
  "tags" | "tagsFile" | "snapshotPath" | "services" | "protocol"
>;

/** The first protocol version that has tags. Source: Serf specification §8.1. */
const TAGS_PROTOCOL = 3;

/**
 * Checks the services of a configuration as a start does, but runs nothing.
 *
 * @throws the text for the operator; an `AggregateError` for invalid entries.
 */
export async function checkServices(config: TagsConfig): Promise<void> {
  if (config.services.length === 0) return;
  // A damaged tags file is no fault of the services, and has a check of its own.
  const file =
    config.tagsFile === "" ? config : await readTagsFile(config.tagsFile).catch(() => undefined);
  await loadServices(config, file?.tags ?? {});
}

async function loadServices(
  config: TagsConfig,
  tags: Tags,
): Promise<{ readonly code: typeof Checks; readonly services: readonly Checks.DeclaredService[] }> {
  const code = await import("../services/checks/index.ts");
  const services = code.readServices(config.services);
  if (services.length > 0 && config.protocol < TAGS_PROTOCOL) {
    throw new RangeError(`Services need tags: use protocol ${TAGS_PROTOCOL} or a later one`);
  }
  code.checkRoomWithDrain(services, tags);
  return { code, services };
}

/** Call `start`, start the member with its result, then call `attach`. */
export class OwnTags {
  readonly #log: Log;
  /** Empty unless drains are kept beside the snapshot. */
  readonly #drainPath: string;
  #config: TagsConfig;
  /** What the drain file holds. */
  #savedDrains: Tags = {};
  #checking: { readonly code: typeof Checks; readonly checks: Checks.ServiceChecks } | undefined;
  #serf: RunningSerf | undefined;
  #isClosed = false;

  constructor(config: TagsConfig, log: Log) {
    const { tagsFile, snapshotPath } = config;
    this.#config = config;
    this.#log = log;
    this.#drainPath = tagsFile === "" && snapshotPath !== "" ? drainFilePath(snapshotPath) : "";
  }

  /**
   * Restores the drains, and runs every check once.
   *
   * @param tags - those of the configuration or of the tags file.
   * @returns the tags to start with.
   * @throws {AgentError} `setup-failed`.
   */
  async start(tags: Tags, network: AgentNetwork): Promise<Tags> {
    try {
      if (this.#drainPath !== "") this.#savedDrains = await readDrainFile(this.#drainPath);
      const restored = { ...tags, ...this.#savedDrains };
      if (Object.keys(restored).some(isDrainTag)) {
        this.#log("WARN", "This member starts with a drain: 'serf drain -off' ends it");
      }
      await this.#applyServices(this.#config, restored, () => futureAddress(network));
      return this.withChecks(restored);
    } catch (error) {
      throw new AgentError("setup-failed", (error as Error).message, { cause: error });
    }
  }

  /** From now on, the checks change the tags of this member. */
  attach(serf: RunningSerf): void {
    this.#serf = serf;
    this.#announceChecks();
  }

  /**
   * Prepares a change of the tags: stores what must survive a restart.
   *
   * @throws the text for the operator if the tags leave no room, or the tags file cannot be written.
   */
  async save(tags: Tags): Promise<void> {
    this.#checking?.code.checkRoom(this.#checking.checks.services, tags);
    const { tagsFile } = this.#config;
    if (tagsFile !== "") return writeTagsFile(tagsFile, this.#withoutChecks(tags));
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

  /** The tags with the present states of the checks. */
  withChecks(tags: Tags): Tags {
    return { ...tags, ...this.#checkTags };
  }

  /**
   * For the group `agent` of the statistics: during a drain, whether a restart keeps it. Only our
   * agent has this key, and it keeps every drain across a reload.
   */
  drainStats(): Tags | undefined {
    const tags = this.#serf?.localMember.tags ?? {};
    if (!Object.keys(tags).some(isDrainTag)) return undefined;
    const isKept =
      this.#config.tagsFile !== "" ||
      isDeepStrictEqual(this.#runTimeDrains(tags), this.#savedDrains);
    return { drain_survives_restart: String(isKept) };
  }

  /**
   * Applies the services of a new configuration.
   *
   * @param onWarning - gets the warning about discarded tags, as the log does.
   * @returns the change that gives the member its new tags; `undefined` if there is nothing to do.
   * @throws the text for the operator. Nothing has changed then.
   */
  async reload(
    config: TagsConfig,
    serf: RunningSerf,
    onWarning?: (text: string) => void,
  ): Promise<TagChange | undefined> {
    const oldChecks = Object.keys(this.#checkTags);
    // Deviation: the reference empties the tags file here (agent specification §7).
    const isInFile = config.tagsFile !== "";
    const before = serf.localMember.tags;
    const lasting = isInFile
      ? this.#withoutChecks(before)
      : { ...config.tags, ...this.#keptByReload(before) };
    await this.#applyServices(config, lasting, () => serf.localMember.endpoint.address);
    const { set, deleted } = isInFile
      ? { set: {}, deleted: [] }
      : this.#changeTo(config.tags, without(serf.localMember.tags, oldChecks), onWarning);
    this.#config = config;
    if (isInFile && this.#checking === undefined) return undefined;
    return { set, deleted: [...deleted, ...oldChecks] };
  }

  /** @returns whether the query has asked for the output of one of this agent's checks. */
  answers(query: QueryEvent): boolean {
    if (query.name !== CHECK_QUERY || this.#serf === undefined) return false;
    const answer = this.#checking?.checks.answer(query.payload, this.#serf.localMember.name);
    if (answer === undefined) return false;
    try {
      query.respond(answer);
    } catch (error) {
      // Any member can send queries whose time has run out, so this must not fill the log.
      this.#log("DEBUG", `Failed to answer ${CHECK_QUERY}: ${(error as Error).message}`);
    }
    return true;
  }

  /** Stops the checks. */
  close(): void {
    this.#isClosed = true;
    this.#checking?.checks.close();
  }

  get #checkTags(): Tags {
    return this.#checking?.checks.tags ?? {};
  }

  async #applyServices(config: TagsConfig, tags: Tags, advertised: () => string): Promise<void> {
    if (this.#checking === undefined && config.services.length === 0) return;
    const { code, services } = await loadServices(config, tags);
    if (this.#isClosed) return;
    const listener = { log: this.#log, onChange: () => this.#announceChecks() };
    this.#checking ??= { code, checks: new code.ServiceChecks(listener) };
    await this.#checking.checks.apply(services, advertised());
  }

  /** Does not wait for other changes of the tags, since those may wait for a disk. */
  #announceChecks(): void {
    if (this.#serf === undefined) return;
    const { tags } = this.#serf.localMember;
    if (Object.entries(this.#checkTags).every(([tag, value]) => tags[tag] === value)) return;
    this.#serf.setTags(this.withChecks(tags)).catch((error: unknown) => {
      if (!this.#isClosed) this.#log("WARN", `Announcing services: ${(error as Error).message}`);
    });
  }

  /** The change from the present tags to configured ones. */
  #changeTo(configured: Tags, present: Tags, onWarning?: (text: string) => void): TagChange {
    const kept = Object.keys(this.#keptByReload(present));
    const others = without(present, kept);
    const discarded = Object.entries(this.#withoutChecks(others))
      .filter(([tag, value]) => value !== this.#config.tags[tag] && value !== configured[tag])
      .map((tag) => JSON.stringify(tag.join("=")));
    if (discarded.length > 0) {
      const advice = "To keep such tags, use -tags-file";
      const text = `Reload discards tags set at run time: ${discarded.join(", ")}. ${advice}`;
      this.#log("WARN", text);
      onWarning?.(text);
    }
    return { set: without(configured, kept), deleted: Object.keys(others) };
  }

  #keptByReload(tags: Tags): Tags {
    return { ...this.#runTimeDrains(tags), ...this.#withoutChecks(listedTags(tags)) };
  }

  #withoutChecks(tags: Tags): Tags {
    return without(tags, Object.keys(this.#checkTags));
  }

  /** A drain in the configuration ends when it is removed from there. */
  #runTimeDrains(tags: Tags): Tags {
    const isAtRunTime = ([tag, value]: [string, string]): boolean =>
      isDrainTag(tag) && value !== this.#config.tags[tag];
    return Object.fromEntries(Object.entries(tags).filter(isAtRunTime));
  }
}

function without(tags: Tags, names: readonly string[]): Tags {
  return Object.fromEntries(Object.entries(tags).filter(([tag]) => !names.includes(tag)));
}

/** The address that the member will announce. */
function futureAddress({ bind, advertise }: AgentNetwork): string {
  try {
    return advertisedAddress({
      bindAddress: bind.address,
      boundPort: bind.port,
      advertiseAddress: advertise?.address ?? "",
      // Without encryption a public address is refused later, by the start of the member.
      isEncrypted: true,
    }).address;
  } catch (error) {
    if (!(error instanceof SwimError)) throw error;
    // The start of the member fails for the same reason, and explains it.
    return "127.0.0.1";
  }
}
