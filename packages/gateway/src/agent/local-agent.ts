/** The agent in this process. Nothing is copied, and all data is current. */
import type {
  Agent,
  AgentEvent,
  AgentLog,
  LogLevel,
  Metrics,
  MetricsSnapshot,
  RpcBackend,
} from "@x/agent";
import type { Diagnosis } from "@x/agent/doctor";
import { linkOf, OwnCatalogue, toRpcMember } from "@x/agent/readers/internal";
import { RpcError, type RpcEvent, type RpcKeyOutcome } from "@x/agent/rpc-client";
import type { RunningSerf } from "@x/serf/node";
import type { CatalogueReader } from "@x/services/node/internal";
import { RecordFeed } from "../records/record-feed.ts";
import { eventRecord, lossRecord } from "./event-record.ts";
import {
  type AgentLink,
  type ClusterAnswers,
  type ClusterMember,
  type ClusterQuery,
  type GatewayAgent,
  type KeptCatalogue,
  type MissingMember,
  noRoomError,
  type TrustedList,
} from "./gateway-agent.ts";
import { LogFeeds, type LogSource } from "./log-feeds.ts";
import { logRecord } from "./log-record.ts";
import { askedMembers } from "./member-filter.ts";
import { keptCatalogue, trustedList } from "./released-lists.ts";
import { listedMembers } from "./service-list.ts";

/** What a `LocalAgent` needs of its agent. */
export interface LocalAgentParts {
  readonly agent: Pick<Agent, "backend" | "rpcAddress"> & { readonly serf: RunningSerf };
  readonly log: Pick<AgentLog, "ring"> & Partial<Pick<AgentLog, "log">>;
  readonly metrics: Pick<Metrics, "snapshot"> & Partial<Pick<Metrics, "count">>;
  /** Has no effect, since nothing goes through the agent's RPC port. */
  readonly authKey: string;
}

const LEVELS: readonly LogLevel[] = ["TRACE", "DEBUG", "INFO", "WARN", "ERR"];

/** The `GatewayAgent` for an agent in the same process. */
export class LocalAgent implements GatewayAgent {
  readonly events: RecordFeed = new RecordFeed(Date.now() * 1_000);
  readonly #parts: LocalAgentParts;
  readonly #logs: LogFeeds;
  readonly #unsubscribeLosses: (() => void) | undefined;
  readonly #unsubscribe: () => void;
  readonly #reader: CatalogueReader<ClusterMember>;
  /** Only for a backend that has no catalogue. */
  readonly #standIn: OwnCatalogue | undefined;

  readonly stats: GatewayAgent["stats"] = () => this.#do((backend) => backend.stats());
  readonly coordinate: GatewayAgent["coordinate"] = (name) =>
    this.#do((backend) => backend.coordinate(name));
  readonly userEvent: GatewayAgent["userEvent"] = (...event) =>
    this.#do((backend: RpcBackend) => {
      if (backend.hasRoomForEvent === false) throw noRoomError();
      return backend.userEvent(...event);
    });
  readonly join: GatewayAgent["join"] = (address, { replay }) =>
    this.#do((backend) => backend.join([address], { ignoreOldEvents: !replay }));
  readonly forceLeave: GatewayAgent["forceLeave"] = (name, options) =>
    this.#do((backend) => backend.forceLeave(name, options));
  readonly updateTags: GatewayAgent["updateTags"] = (change) =>
    this.#do((backend) => backend.updateTags(change));
  readonly listKeys: GatewayAgent["listKeys"] = () => this.#keys((keys) => keys.list());
  readonly changeKey: GatewayAgent["changeKey"] = (action, key) =>
    this.#keys((keys) => keys[action](key));

  constructor(parts: LocalAgentParts) {
    this.#parts = parts;
    this.#logs = new LogFeeds((level, feed) => Promise.resolve(this.#followLog(level, feed)));
    const { serf, backend } = parts.agent;
    const warn = (text: string): void => parts.log.log?.("WARN", "agent", text);
    const own =
      backend.catalogue ??
      (this.#standIn = new OwnCatalogue({ serf, knowledge: () => backend.readiness(), warn }));
    this.#reader = own.read();
    this.events.onDrop = ({ isFirst }) => {
      parts.metrics.count?.(["serf", "lost_events"]);
      if (isFirst) parts.log.log?.("WARN", "agent", "Dropping events for a slow HTTP client");
    };
    this.#unsubscribe = parts.agent.backend.subscribeEvents((event) => {
      if (event.kind === "query") this.#standIn?.answer(event);
      this.events.push(eventRecord(toRpcEvent(event)));
    });
    this.#unsubscribeLosses = parts.agent.backend.subscribeLosses?.(({ lostCount }) =>
      this.events.push(lossRecord(lostCount)),
    );
  }

  get services(): GatewayAgent["services"] {
    return this.#parts.agent.backend.services;
  }

  get link(): AgentLink {
    const { state } = this.#parts.agent.serf;
    if (state !== "alive") {
      return { isReady: false, isAnswering: true, fault: `this member is ${state}` };
    }
    this.#standIn?.noteKnowledge();
    return linkOf(this.#reader);
  }

  members(): Promise<readonly ClusterMember[]> {
    return Promise.resolve(listedMembers(this.#reader.catalogue));
  }

  /** @internal */
  async serviceList(): Promise<CatalogueReader<ClusterMember>> {
    this.#standIn?.noteKnowledge();
    return this.#reader;
  }

  async catalogue(_maxAgeMs?: number): Promise<KeptCatalogue> {
    return keptCatalogue(await this.serviceList());
  }

  trusted(maxAgeMs?: number): Promise<TrustedList> {
    return trustedList(this, maxAgeMs);
  }

  missingMembers(): Promise<readonly MissingMember[]> {
    return Promise.resolve(this.#parts.agent.backend.readiness()?.missingMembers ?? []);
  }

  async leave(): Promise<void> {
    await this.#do((backend) => backend.leave());
    // Send the answer first, and then stop the program, as after `serf leave`.
    setImmediate(() => this.#parts.agent.backend.shutdown());
  }

  async query(query: ClusterQuery): Promise<ClusterAnswers> {
    const asked = askedMembers(await this.members(), query);
    const { nodes, tags, ...rest } = query;
    const answers = await this.#do((backend) =>
      backend.query({ ...rest, filterNodes: nodes, filterTags: tags, endEarly: false }),
    );
    return {
      asked,
      // The agent keeps all answers until they are read.
      droppedCount: 0,
      [Symbol.asyncIterator]: () => answers[Symbol.asyncIterator](),
      close: () => answers.close(),
    };
  }

  async logs(level: string): Promise<RecordFeed> {
    return (await this.#logs.read(level)).feed;
  }

  diagnose(): Promise<Diagnosis> {
    return this.#do(({ operator }) => {
      if (operator === undefined) throw new Error("this agent has no doctor");
      return operator.diagnose(this.#parts.agent.rpcAddress);
    });
  }

  metrics(): MetricsSnapshot {
    return this.#parts.metrics.snapshot();
  }

  async close(): Promise<void> {
    this.#unsubscribe();
    this.#unsubscribeLosses?.();
    this.#standIn?.close();
    this.events.close();
    await this.#logs.close();
  }

  async #keys(
    call: (keys: Agent["backend"]["keys"]) => ReturnType<Agent["backend"]["keys"]["list"]>,
  ): Promise<RpcKeyOutcome> {
    const { messages, keys, ...outcome } = await this.#do((backend) => call(backend.keys));
    return {
      ...outcome,
      messages: Object.fromEntries(messages),
      keys: Object.fromEntries(keys),
    };
  }

  /** The messages of the backend's errors are meant for clients. */
  async #do<Value>(call: (backend: Agent["backend"]) => Value | Promise<Value>): Promise<Value> {
    try {
      return await call(this.#parts.agent.backend);
    } catch (error) {
      throw new RpcError("remote", (error as Error).message, { cause: error });
    }
  }

  #followLog(least: string, feed: RecordFeed): LogSource {
    const { ring } = this.#parts.log;
    const wanted = new Set(LEVELS.slice(LEVELS.findIndex((level) => level === least)));
    const push = (entry: { readonly level: LogLevel; readonly line: string }): void => {
      // Creating the text of a line takes time, so it is only done for levels that somebody reads.
      if (wanted.has(entry.level)) {
        feed.push(logRecord(entry.line));
      }
    };
    for (const entry of ring.entries()) push(entry);
    const unsubscribe = ring.subscribe(push);
    return { fault: "", close: () => Promise.resolve(unsubscribe()) };
  }
}

function toRpcEvent(event: AgentEvent): RpcEvent {
  if (event.kind === "user") return event;
  if (event.kind === "query") return { ...event, id: BigInt(event.id) };
  return { kind: event.kind, members: event.members.map(toRpcMember) };
}
