/**
 * Runs checks beside an agent that cannot run them itself, and keeps its tags right over RPC.
 *
 * It reads the agent's tags four times a second and sets those that differ, so one loop serves a
 * change of state, and a reload or restart of the agent. Events would not do: HashiCorp's agent
 * delays them by up to three seconds.
 */
import type { Tags } from "@x/serf";
import { serviceTagName, serviceTags } from "@x/serf/services";
import type { LogLevel } from "../../log/log-level.ts";
import { connectRpc } from "../../rpc/client/connect-rpc.ts";
import type { RpcClient } from "../../rpc/client/rpc-client.ts";
import { RpcError } from "../../rpc/client/rpc-error.ts";
import { CHECK_QUERY } from "../check-query.ts";
import { findAbandoned, LIST_TAG, listTag } from "./checked-list.ts";
import type { DeclaredService } from "./declared-service.ts";
import { ServiceChecks } from "./service-checks.ts";
import { checkRoomWithDrain } from "./service-room.ts";

const POLL_MS = 250;
/** How long an agent that does not answer can delay the end. */
const STOP_WAIT_MS = 6_000;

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

/** Checks for the agent at an RPC address. */
export class RemoteChecks {
  readonly #options: RemoteChecksOptions;
  readonly #checks: ServiceChecks;
  /** The tags of its services, and those of former ones until it has deleted them. */
  readonly #ownTags = new Set<string>();
  #services: readonly DeclaredService[];
  #reloaded: readonly DeclaredService[] | undefined;
  #hasStarted = false;
  #lastFault = "";
  #wake: () => void = () => {};

  constructor(services: readonly DeclaredService[], options: RemoteChecksOptions) {
    this.#options = options;
    this.#services = services;
    this.#checks = new ServiceChecks({ log: options.log, onChange: () => this.#wake() });
  }

  /** Replaces the services, unless they do not fit. Checks that have not changed keep their state. */
  reload(services: readonly DeclaredService[]): void {
    this.#reloaded = services;
    this.#wake();
  }

  /**
   * Runs until `stop` is aborted, and then sets every service `critical`. It waits for an agent that
   * is not running.
   *
   * @throws if the first agent refuses the token or has no room, or if `critical` could not be set.
   */
  async run(stop: AbortSignal): Promise<void> {
    try {
      while (!stop.aborted) {
        await this.#serve(stop).catch((error: unknown) => {
          if (stop.aborted) return;
          const isLost = error instanceof RpcError && error.code !== "remote";
          if (!isLost && !this.#hasStarted) throw error;
          this.#report(`Waiting for the agent: ${(error as Error).message}`);
        });
        await this.#pause(stop);
      }
    } finally {
      this.#checks.close();
    }
    if (this.#hasStarted) await this.#setCritical();
  }

  /** Serves one connection until it fails. */
  async #serve(signal: AbortSignal): Promise<void> {
    const client = await this.#connect(signal);
    let listener: RpcClient | undefined;
    try {
      const self = await ownMember(client, signal);
      await this.#checks.apply(this.#services, self.address);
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

  /**
   * Finds the tags that an earlier `serf check` has left, so that they are deleted.
   *
   * @throws {RangeError} if the services do not fit, even without those.
   */
  async #takeOverTags(client: RpcClient, self: OwnMember, signal: AbortSignal): Promise<void> {
    for (const { name } of this.#services) this.#ownTags.add(serviceTagName(name));
    const tags = await readTags(client, signal);
    for (const tag of await findAbandoned(client, self.name, this.#others(tags), signal)) {
      this.#options.log(
        "INFO",
        `Deleting the tag ${JSON.stringify(tag)}: nothing checks that service any more`,
      );
      this.#ownTags.add(tag);
    }
    this.#checkRoom(this.#services, tags);
  }

  #others(tags: Tags): Tags {
    return Object.fromEntries(Object.entries(tags).filter(([tag]) => !this.#ownTags.has(tag)));
  }

  #listTag(services: readonly DeclaredService[], tags: Tags): Tags {
    return listTag(
      this.#others(tags),
      services.map(({ name }) => name),
    );
  }

  /** @throws {RangeError} if the services do not fit beside the agent's other tags. */
  #checkRoom(services: readonly DeclaredService[], tags: Tags): void {
    checkRoomWithDrain(services, { ...this.#others(tags), ...this.#listTag(services, tags) });
  }

  async #applyReload(client: RpcClient, self: OwnMember, signal: AbortSignal): Promise<void> {
    if (this.#reloaded === undefined) return;
    const tags = await readTags(client, signal);
    const services = this.#reloaded;
    this.#reloaded = undefined;
    try {
      this.#checkRoom(services, tags);
    } catch (error) {
      return this.#options.log("ERR", `Failed to reload: ${(error as Error).message}`);
    }
    this.#services = services;
    await this.#checks.apply(services, self.address);
  }

  /** @returns whether it has changed the tags. A state may have changed again in that time. */
  async #correctTags(client: RpcClient, signal: AbortSignal): Promise<boolean> {
    const tags = await readTags(client, signal);
    for (const tag of Object.keys(this.#checks.tags)) this.#ownTags.add(tag);
    const set = { ...this.#checks.tags, ...this.#listTag(this.#services, tags) };
    const wrong = [...this.#ownTags, LIST_TAG].filter((tag) => tags[tag] !== set[tag]);
    try {
      if (wrong.length > 0) await client.updateTags({ set, deleted: wrong }, { signal });
      // From now on, somebody else may announce a former service.
      for (const tag of this.#ownTags) if (!(tag in set)) this.#ownTags.delete(tag);
      return wrong.length > 0;
    } catch (error) {
      if (!(error instanceof RpcError) || error.code !== "remote") throw error;
      this.#report(`Failed to set the tags: ${error.message}`);
      // Other tags may have taken the room for `critical`. No tag is better than one that passes.
      const now = await readTags(client, signal);
      const deleted = [...this.#ownTags].filter((tag) => tag in now && now[tag] !== set[tag]);
      if (deleted.length > 0) await client.updateTags({ deleted }, { signal });
      return false;
    }
  }

  /** Ends with the connection. */
  async #answerQueries(client: RpcClient, self: OwnMember): Promise<void> {
    const report = (error: unknown): void => {
      const isLost = error instanceof RpcError && error.code !== "remote";
      if (!isLost) this.#report(`Failed to answer a query: ${(error as Error).message}`);
    };
    try {
      for await (const event of client.events(`query:${CHECK_QUERY}`)) {
        if (event.kind !== "query") continue;
        const answer = this.#checks.answer(event.payload, self.name);
        if (answer !== undefined) await client.respond(event.id, answer).catch(report);
      }
    } catch (error) {
      report(error);
    }
  }

  async #setCritical(): Promise<void> {
    const signal = AbortSignal.timeout(STOP_WAIT_MS);
    const set = serviceTags(this.#services.map((each) => ({ ...each, check: "critical" })));
    let client: RpcClient | undefined;
    try {
      client = await this.#connect(signal);
      await client.updateTags({ set, deleted: [...this.#ownTags] }, { signal });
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

async function readTags(client: RpcClient, signal: AbortSignal): Promise<Tags> {
  return (await client.stats({ signal }))["tags"] ?? {};
}

async function ownMember(client: RpcClient, signal: AbortSignal): Promise<OwnMember> {
  const name = (await client.stats({ signal }))["agent"]?.["name"];
  const member = (await client.members({ signal })).find((each) => each.name === name);
  if (member === undefined) throw new Error("the agent does not list its own member");
  return member;
}
