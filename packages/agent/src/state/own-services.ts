/**
 * What an agent announces of itself: its tags, its drains and its instances. This file connects the
 * three to the member, and to the files that keep them across a restart.
 *
 * The tags of the instances overrule all others, and are never stored.
 */
import { isDeepStrictEqual } from "node:util";
import type { QueryEvent, Tags } from "@x/serf";
import type { RunningSerf } from "@x/serf/node";
import {
  DOCUMENT_TAG,
  isSameService,
  respondWithin,
  serviceTagName,
  type TagChange,
} from "@x/serf/services";
import { AgentError } from "../agent-error.ts";
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import { drainOf, findById } from "../drain-targets.ts";
import { type Environment, rpcEnvironment } from "../handler/rpc-environment.ts";
import { limitLines, type WriteLine } from "../log/line-limit.ts";
import type { ServiceCalls } from "../rpc/service-calls.ts";
import { detailsAnswer, INSTANCE_QUERY, SERVICE_QUERIES } from "../services/instance-query.ts";
import { LIST_TAG } from "../services/own/checked-list.ts";
import { SURVIVES_KEY } from "../tag-drains.ts";
import type { AgentInstances } from "./agent-instances.ts";
import {
  InstancesFile,
  instancesFilePath,
  NOTHING_SAVED,
  readInstancesFile,
} from "./instances-file.ts";
import { OwnDrains } from "./own-drains.ts";
import { OwnTags } from "./own-tags.ts";

/** The settings that this reads. */
export type ServicesConfig = Pick<
  CompleteAgentConfig,
  "tags" | "tagsFile" | "snapshotPath" | "services" | "protocol"
>;

/** The running agent. */
export interface ServicesHost {
  readonly serf: RunningSerf;
  /** Changes the tags as a client does, through `save` and `complete`. */
  readonly backend: { updateTags(change: TagChange): Promise<void> };
  readonly services: ServiceCalls;
}

/** Scripts that needed the RPC port delay the start at most this long. */
const RETRY_WAIT_MS = 2_000;

/** When many instances fail together, all but the first are announced at once after this time. */
const ANNOUNCE_PAUSE_MS = 50;

/** Call `start`, start the member with its result, then call `attach`. */
export class OwnServices {
  readonly drains: OwnDrains;
  /** Further variables for the agent's scripts. */
  environment: Environment;
  readonly #protocol: number;
  readonly #log: WriteLine;
  readonly #tags: OwnTags;
  #saved = NOTHING_SAVED;
  #file: InstancesFile | undefined;
  #instances: AgentInstances | undefined;
  /** The tags of the instances that the member has now. */
  #announced: Tags = {};
  #startTags: Tags = {};
  #advertised: () => string;
  #host: ServicesHost | undefined;
  /** Whether a change of state was announced a moment ago, and whether another one waits. */
  #pause: "none" | "quiet" | "waiting" = "none";
  #isClosed = false;

  /** @param advertised - the address that the member will announce. */
  constructor(
    config: ServicesConfig & Pick<CompleteAgentConfig, "rpcAddress" | "disableRpc">,
    advertised: () => string,
    log: WriteLine,
  ) {
    this.#protocol = config.protocol;
    // The token follows when the port is open. Until then a script must not reach another agent.
    this.environment = rpcEnvironment(config.disableRpc ? "" : config.rpcAddress, "");
    this.#advertised = advertised;
    this.#log = log;
    this.#tags = new OwnTags(config, log);
    this.drains = new OwnDrains({
      log: limitLines("drains", log),
      onChange: () => void this.persist(),
      onDue: (drain) => this.#orLog("Ending a drain", this.#host?.services.endDrain(drain)),
    });
  }

  /** `undefined` while the agent has never had an instance. */
  get instances(): AgentInstances | undefined {
    return this.#instances;
  }

  /** The member's tags without those of its instances. */
  get baseTags(): Tags {
    const tags = this.#host?.serf.localMember.tags ?? this.#startTags;
    return Object.fromEntries(Object.entries(tags).filter(([tag]) => !(tag in this.#announced)));
  }

  /**
   * Restores what a restart keeps, and runs every check once.
   *
   * @param tags - those of the configuration or of the tags file.
   * @returns the tags to start with.
   * @throws {AgentError} `setup-failed`.
   */
  async start(config: ServicesConfig, tags: Tags): Promise<Tags> {
    try {
      const path = await instancesFilePath(config);
      const saved = await readInstancesFile(path);
      this.#saved = saved;
      this.#startTags = await this.#tags.restore(tags);
      this.drains.restore(saved.drains, this.#startTags);
      await this.#configure(config, this.#startTags);
      this.#file = new InstancesFile(
        { path, saved },
        {
          content: () => ({ ...NOTHING_SAVED, ...this.#instances?.saved, drains: this.drains.all }),
          onFault: (text) => this.#log("ERR", `${text}. A restart will undo the last changes`),
        },
      );
      return this.complete(this.#startTags);
    } catch (error) {
      void this.close();
      throw new AgentError("setup-failed", (error as Error).message, { cause: error });
    }
  }

  /** From now on, the checks change the tags of this member. */
  attach(host: ServicesHost): void {
    this.#host = host;
    this.#advertised = () => host.serf.localMember.endpoint.address;
    this.drains.startTimer();
    this.instancesChanged();
  }

  /** The first run of a script comes before the RPC port is open, so one that calls `serf` has failed. */
  async rpcStarted(environment: Environment): Promise<void> {
    this.environment = environment;
    await this.#instances?.running.retryScripts(RETRY_WAIT_MS);
  }

  /**
   * Prepares a change of `baseTags`: stores what must survive a restart.
   *
   * @throws the text for the operator if the tags leave no room, or the tags file cannot be written.
   */
  async save(tags: Tags): Promise<void> {
    const base = this.#withoutOverruled(tags);
    this.#instances?.running.checkRoom(base);
    await this.#tags.save(base);
  }

  /** Adds the tags of the instances to new `baseTags`. The caller must set the result at once. */
  complete(tags: Tags): Tags {
    const base = this.#withoutOverruled(tags);
    this.#announced = this.#instances?.running.announce(base).tags ?? {};
    return { ...base, ...this.#announced };
  }

  /** Call it when the member's tags have changed. */
  tagsChanged(): void {
    this.drains.followTags(this.baseTags);
  }

  /**
   * Announces the present states. It does not wait for other changes of the tags, since those may
   * wait for a disk.
   *
   * @returns a promise that resolves when the cluster has been told.
   */
  async announce(): Promise<void> {
    if (this.#host === undefined || this.#isClosed) return;
    const { serf } = this.#host;
    const tags = this.complete(this.baseTags);
    if (!isDeepStrictEqual(tags, { ...serf.localMember.tags })) await serf.setTags(tags);
  }

  /** Announces a change of state that waits for its turn. */
  announceWaiting(): void {
    if (this.#pause !== "waiting") return;
    this.#pause = "quiet";
    this.#orLog("Announcing services", this.announce());
  }

  /** Call it when instances were added, replaced or removed. */
  instancesChanged(): void {
    this.#dropOrphanedDrains();
    this.#orLog("Announcing services", this.announce());
    void this.persist();
  }

  /** Never rejects. @returns whether a restart finds the registered instances and their drains. */
  async persist(): Promise<boolean> {
    return (await this.#file?.save()) ?? false;
  }

  /** For the statistics: during a drain, whether a restart keeps it. A reload always does. */
  drainStats(): Tags | undefined {
    if (this.drains.all.every(({ id }) => id !== undefined)) return undefined;
    return { [SURVIVES_KEY]: String(this.#tags.keepsDrains(this.baseTags)) };
  }

  /**
   * Applies the tags and services of a new configuration.
   *
   * @param onWarning - gets the warning about discarded tags, as the log does.
   * @throws the text for the operator.
   */
  async reload(config: ServicesConfig, onWarning?: (text: string) => void): Promise<void> {
    await this.#configure(config, this.#tags.afterReload(config, this.baseTags));
    this.#dropOrphanedDrains();
    const change = this.#tags.reload(config, this.baseTags, onWarning);
    // A tags file is not written again for nothing.
    if (config.tagsFile === "") await this.#host?.backend.updateTags(change);
    else await this.announce();
  }

  /** Loads the code of the checks, if that has not happened yet. */
  async loadInstances(): Promise<AgentInstances> {
    const { AgentInstances } = await import("../services-internal.ts");
    this.#instances ??= new AgentInstances(
      { protocol: this.#protocol, tags: () => this.baseTags, advertised: () => this.#advertised() },
      this.#saved,
      {
        log: this.#log,
        drains: () => this.drains.all,
        environment: () => this.environment,
        onChange: () => this.#announceSoon(),
        onExpired: (id) => {
          const expiring = this.#instances?.expire(id).then(() => this.instancesChanged());
          this.#orLog("Removing an instance", expiring);
        },
      },
    );
    if (this.#isClosed) this.#instances.running.close();
    return this.#instances;
  }

  /** @returns whether the query has asked about this agent's instances or drains. */
  answers(query: QueryEvent): boolean {
    if (this.#host === undefined || !SERVICE_QUERIES.includes(query.name)) return false;
    return respondWithin(
      query,
      this.#host.serf.localMember.name,
      (limit) => this.#instances?.running.answer(query, limit) ?? this.#drainAnswer(query, limit),
      // Any member can send queries whose time has run out, so this must not fill the log.
      ({ message }) => this.#log("DEBUG", `Failed to answer ${query.name}: ${message}`),
    );
  }

  /** Stops the checks, and saves the last reports. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.drains.close();
    this.#instances?.running.close();
    // After a failed start, the file may belong to another agent that has the port.
    if (this.#host !== undefined) await this.persist();
  }

  #announceSoon(): void {
    const isPaused = this.#pause !== "none";
    this.#pause = "waiting";
    if (isPaused) return;
    this.announceWaiting();
    setTimeout(() => {
      const isWaiting = this.#pause === "waiting";
      this.#pause = "none";
      if (isWaiting) this.#announceSoon();
    }, ANNOUNCE_PAUSE_MS).unref();
  }

  async #configure({ services }: ServicesConfig, tags: Tags): Promise<void> {
    const hasNone = services.length === 0 && this.#saved.registered.length === 0;
    if (hasNone && this.#instances === undefined) return;
    await (await this.loadInstances()).configure(services, tags);
  }

  /** For the member itself, and for a service that is only a tag. `serf check` answers for its own. */
  #drainAnswer({ name, payload }: QueryEvent, byteLimit: number): Uint8Array | undefined {
    const id = Buffer.from(payload).toString();
    const isForOthers = id !== "" && [LIST_TAG, DOCUMENT_TAG].some((tag) => tag in this.baseTags);
    if (name !== INSTANCE_QUERY || isForOthers) return undefined;
    return detailsAnswer({ drain: drainOf({ service: id, id }, this.drains.all) }, byteLimit);
  }

  #dropOrphanedDrains(): void {
    const fields = this.#instances?.running.fields ?? [];
    for (const { id } of this.drains.all) {
      if (id !== undefined && findById(fields, id)?.id !== id) this.drains.end({ id });
    }
  }

  /** Without the port tags of the instances' services, also where there is no room for our own. */
  #withoutOverruled(tags: Tags): Tags {
    const own = this.#instances?.running.fields.map(({ service }) => serviceTagName(service)) ?? [];
    const isOverruled = (tag: string): boolean =>
      tag in this.#announced || own.some((each) => isSameService(each, tag));
    return Object.fromEntries(Object.entries(tags).filter(([tag]) => !isOverruled(tag)));
  }

  #orLog(what: string, work: Promise<unknown> | undefined): void {
    work?.catch((error: unknown) => {
      if (!this.#isClosed) this.#log("WARN", `${what}: ${(error as Error).message}`);
    });
  }
}
