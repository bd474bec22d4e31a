/**
 * Runs checks beside an agent that cannot run them itself, and keeps its tags right over RPC.
 *
 * It reads the agent's tags four times a second and sets those that differ, so one loop serves a
 * change of state, and a reload or restart of the agent. Events would not do: HashiCorp's agent
 * delays them by up to three seconds.
 */
import type { Tags } from "@x/serf";
import { answerBytes } from "@x/serf/services";
import { drainsInTags, wordOf } from "../../drain-targets.ts";
import { rpcEnvironment } from "../../handler/rpc-environment.ts";
import type { LogLevel } from "../../log/log-level.ts";
import { connectRpc } from "../../rpc/client/connect-rpc.ts";
import type { RpcClient } from "../../rpc/client/rpc-client.ts";
import { RpcError } from "../../rpc/client/rpc-error.ts";
import type { AskCluster } from "../check-query.ts";
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import { SERVICE_QUERIES } from "../instance-query.ts";
import { requireDrainRoom } from "./announcer.ts";
import { LIST_TAG } from "./checked-list.ts";
import { OwnInstances } from "./own-instances.ts";
import { SharedTags, type TagPlan } from "./shared-tags.ts";

const POLL_MS = 250;
/** How long an agent that does not answer can delay the end. */
const STOP_WAIT_MS = 6_000;
const DOCUMENT_TAKEN =
  "another program on this member announces a document, and there can be only one: declare these " +
  "services there";

/** The agent, and where to report. */
export interface RemoteChecksOptions {
  readonly address: string;
  readonly authKey: string;
  readonly log: (level: LogLevel, text: string) => void;
}

/** The agent's own member. */
interface OwnMember {
  readonly name: string;
  readonly address: string;
}

type Definitions = readonly InstanceDefinition[];

/** Checks for the agent at an RPC address. */
export class RemoteInstances {
  readonly #options: RemoteChecksOptions;
  readonly #instances: OwnInstances;
  readonly #shared = new SharedTags();
  /** The agent's tags as they were last read. */
  #tags: Tags = {};
  #definitions: Definitions;
  #reloaded: Definitions | undefined;
  #hasStarted = false;
  #lastFault = "";
  #wake: () => void = () => {};

  /** @throws {RangeError} for a `ttl` check. */
  constructor(definitions: Definitions, options: RemoteChecksOptions) {
    this.#options = options;
    this.#definitions = withoutTtl(definitions);
    const environment = rpcEnvironment(options.address, options.authKey);
    this.#instances = new OwnInstances({
      log: options.log,
      onChange: () => this.#wake(),
      onExpired: (id) => {
        this.reload((this.#reloaded ?? this.#definitions).filter(({ fields }) => fields.id !== id));
      },
      drains: () => drainsInTags(this.#tags),
      environment: () => environment,
    });
  }

  /**
   * Replaces the instances, unless they do not fit. Checks that have not changed keep their state.
   *
   * @throws {RangeError} for a `ttl` check.
   */
  reload(definitions: Definitions): void {
    this.#reloaded = withoutTtl(definitions);
    this.#wake();
  }

  /**
   * Runs until `stop` is aborted, and then sets every instance `critical`. It waits for an agent that
   * is not running.
   *
   * @throws if the first agent refuses the token or has no room, or if `critical` could not be set.
   */
  async run(stop: AbortSignal): Promise<void> {
    try {
      while (!stop.aborted) {
        await this.#serve(stop).catch((error: unknown) => {
          if (stop.aborted) return;
          if (!isLost(error) && !this.#hasStarted) throw error;
          this.#report(`Waiting for the agent: ${(error as Error).message}`);
        });
        await this.#pause(stop);
      }
    } finally {
      this.#instances.close();
    }
    if (this.#hasStarted) await this.#setCritical();
  }

  /** Serves one connection until it fails. */
  async #serve(signal: AbortSignal): Promise<void> {
    const client = await this.#connect(signal);
    let listener: RpcClient | undefined;
    try {
      const self = await ownMember(client, signal);
      await this.#instances.apply(this.#definitions, { advertised: self.address });
      // HashiCorp's agent handles nothing else on a connection while a change of tags spreads.
      listener = await this.#connect(signal);
      void this.#answerQueries(listener, self).then(() => client.close());
      if (!this.#hasStarted) await this.#takeOverTags(client, self, signal);
      this.#hasStarted = true;
      this.#lastFault = "";
      this.#options.log("INFO", `Checking for the member ${JSON.stringify(self.name)}`);
      while (!signal.aborted) {
        await this.#applyReload(client, self, signal);
        if (!(await this.#correctTags(client, signal))) await this.#pause(signal);
      }
    } finally {
      await Promise.all([client.close(), listener?.close()]);
    }
  }

  /** @throws {RangeError} if the instances do not fit, even without what an earlier run has left. */
  async #takeOverTags(client: RpcClient, self: OwnMember, signal: AbortSignal): Promise<void> {
    const tags = await this.#readTags(client, signal);
    const own = { names: namesOf(this.#definitions), hash: this.#instances.hash };
    const ask = silentWithoutQueries((query) => client.query(query, { signal }));
    for (const tag of await this.#shared.takeOver({ name: self.name, tags }, own, ask)) {
      const text = `Deleting the tag ${JSON.stringify(tag)}: nothing checks that service any more`;
      this.#options.log("INFO", text);
    }
    this.#checkRoom(this.#definitions);
  }

  /** @throws {RangeError} if the instances do not fit beside the agent's other tags. */
  #checkRoom(definitions: Definitions): void {
    const plan = this.#shared.plan(this.#tags, {
      names: namesOf(definitions),
      announce: (others) => this.#instances.tryOut(definitions, others),
    });
    if (plan.isDocumentTaken) throw new RangeError(DOCUMENT_TAKEN);
    requireDrainRoom(plan);
  }

  async #applyReload(client: RpcClient, self: OwnMember, signal: AbortSignal): Promise<void> {
    if (this.#reloaded === undefined) return;
    await this.#readTags(client, signal);
    const definitions = this.#reloaded;
    this.#reloaded = undefined;
    try {
      this.#checkRoom(definitions);
    } catch (error) {
      return this.#options.log("ERR", `Failed to reload: ${(error as Error).message}`);
    }
    this.#definitions = definitions;
    await this.#instances.apply(definitions, { advertised: self.address });
  }

  /** @returns whether it has changed the tags. A state may have changed again in that time. */
  async #correctTags(client: RpcClient, signal: AbortSignal): Promise<boolean> {
    const tags = await this.#readTags(client, signal);
    let set: Tags = {};
    try {
      const plan = this.#plan();
      if (plan.isDocumentTaken)
        this.#report(`Only the tags service.NAME are set: ${DOCUMENT_TAKEN}`);
      set = plan.tags;
      this.#shared.willSet(set);
      const deleted = this.#shared.differences(tags, set);
      if (deleted.length > 0) await client.updateTags({ set, deleted }, { signal });
      this.#shared.hasSet(set);
      return deleted.length > 0;
    } catch (error) {
      if (isLost(error) || signal.aborted) throw error;
      this.#report(`Failed to set the tags: ${(error as Error).message}`);
      // Other tags may have taken the room for `critical`. No tag is better than one that passes.
      const now = await this.#readTags(client, signal);
      const deleted = this.#shared
        .differences(now, set)
        .filter((tag) => tag in now && tag !== LIST_TAG);
      if (deleted.length > 0) await client.updateTags({ deleted }, { signal });
      return false;
    }
  }

  #plan(): TagPlan {
    return this.#shared.plan(this.#tags, {
      names: namesOf(this.#definitions),
      announce: (others) => this.#instances.announce(others),
    });
  }

  /** Ends with the connection. */
  async #answerQueries(client: RpcClient, self: OwnMember): Promise<void> {
    const report = (error: unknown): void => {
      if (!isLost(error)) this.#report(`Failed to answer a query: ${(error as Error).message}`);
    };
    try {
      for await (const event of client.events(
        SERVICE_QUERIES.map((name) => `query:${name}`).join(),
      )) {
        if (event.kind !== "query") continue;
        const answer = this.#instances.answer(event, answerBytes(self.name));
        if (answer !== undefined) await client.respond(event.id, answer).catch(report);
      }
    } catch (error) {
      report(error);
    }
  }

  async #setCritical(): Promise<void> {
    const signal = AbortSignal.timeout(STOP_WAIT_MS);
    let client: RpcClient | undefined;
    try {
      client = await this.#connect(signal);
      const tags = await this.#readTags(client, signal);
      const set = this.#plan().tags;
      await client.updateTags({ set, deleted: this.#shared.differences(tags, set) }, { signal });
      this.#options.log("INFO", "Stopped: every service is critical");
    } catch (error) {
      // An agent that has stopped first announces nothing.
      if (error instanceof RpcError && error.code === "dial-failed") return;
      const text = `Failed to set the services critical: ${(error as Error).message}`;
      throw new Error(text, { cause: error });
    } finally {
      await client?.close();
    }
  }

  async #readTags(client: RpcClient, signal: AbortSignal): Promise<Tags> {
    this.#tags = (await client.stats({ signal }))["tags"] ?? {};
    return this.#tags;
  }

  #connect(signal: AbortSignal): Promise<RpcClient> {
    const { address, authKey } = this.#options;
    return connectRpc({ address, authKey, signal });
  }

  /** Ends early if there is something to do. */
  async #pause(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      setTimeout(resolve, POLL_MS);
    });
  }

  /** A fault that lasts is logged once. */
  #report(fault: string): void {
    if (fault !== this.#lastFault) this.#options.log("WARN", fault);
    this.#lastFault = fault;
  }
}

function namesOf(definitions: Definitions): readonly string[] {
  return definitions.map(({ fields }) => fields.service);
}

/** Reports go to the agent, which would not know the check. */
function withoutTtl(definitions: Definitions): Definitions {
  const found = definitions.find(({ checks }) => checks.some(({ kind }) => kind === "ttl"));
  if (found === undefined) return definitions;
  throw new RangeError(
    `${wordOf(found.fields.id)} has a ttl check, which only this program's agent can take reports for`,
  );
}

function isLost(error: unknown): boolean {
  return error instanceof RpcError && error.code !== "remote";
}

/** The agent's protocol may have no queries. A check that still runs will set its tags again. */
function silentWithoutQueries(ask: AskCluster): AskCluster {
  return async (query) => {
    const answers = await ask(query);
    return {
      close: () => answers.close(),
      async *[Symbol.asyncIterator]() {
        try {
          yield* answers;
        } catch (error) {
          if (!(error instanceof RpcError) || error.code !== "remote") throw error;
        }
      },
    };
  };
}

async function ownMember(client: RpcClient, signal: AbortSignal): Promise<OwnMember> {
  const name = (await client.stats({ signal }))["agent"]?.["name"];
  const member = (await client.members({ signal })).find((each) => each.name === name);
  if (member === undefined) throw new Error("the agent does not list its own member");
  return member;
}
