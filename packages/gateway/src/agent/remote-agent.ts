/**
 * Any agent, ours or HashiCorp's, through its RPC port.
 *
 * Calls and events share one connection. An agent handles the requests of a connection one after
 * the other, so calls that may take long have a connection of their own.
 */
import type { MetricsSnapshot } from "@x/agent";
import { diagnose, type Diagnosis } from "@x/agent/doctor";
import { namedKinds } from "@x/agent/formats";
import {
  connectRpc,
  type RpcClient,
  RpcError,
  type RpcEvent,
  type Subscription,
} from "@x/agent/rpc-client";
import { AgentCatalogue, directness, forwardedCalls, type ServiceCalls } from "@x/agent/services";
import { tryTcp } from "@x/serf/services/node";
import { systemClock } from "@x/swim/internal";
import type { Coordinate } from "@x/vivaldi";
import { RecordFeed } from "../records/record-feed.ts";
import { eventRecord } from "./event-record.ts";
import { copyStream } from "./followed-stream.ts";
import {
  type AgentLink,
  type AgentStats,
  type ClusterAnswers,
  type ClusterMember,
  type ClusterQuery,
  type GatewayAgent,
  type KeptCatalogue,
  type MissingMember,
  type TrustedList,
} from "./gateway-agent.ts";
import { LastAnswers } from "./last-answers.ts";
import { LatestMembers, type WholeView } from "./latest-members.ts";
import { LogFeeds } from "./log-feeds.ts";
import { askedMembers } from "./member-filter.ts";
import { RemoteAnswers } from "./remote-answers.ts";
import { RemoteEvents } from "./remote-events.ts";
import { CONNECT_MS, type RemoteAddress, RemoteLink } from "./remote-link.ts";
import { followRemoteLog } from "./remote-log.ts";
import { keptList } from "./trusted-list.ts";
import { WatchedConnection } from "./watched-connection.ts";

export interface RemoteAgentOptions extends RemoteAddress {
  /** Called when the agent goes, comes back or cannot be trusted, with a text for the operator. */
  readonly onChange?: (text: string) => void;
}

/**
 * How old a member list may be, in milliseconds. It is shorter than the start of a program that
 * could notice the difference, and long enough to answer a thousand questions with one call.
 */
const DEFAULT_AGE_MS = 5;
/** How long `catalogue` waits before it gives the last list, in milliseconds. Resolvers wait 1 s or more. */
const PATIENCE_MS = 250;
/** How often the agent is asked whether it still answers, in milliseconds. */
const HEARTBEAT_MS = 500;
/** While nobody asks for it, the list may be this old for each member, in milliseconds. */
const AGE_PER_MEMBER_MS = 5;

/** While no agent answers it keeps its last data, and `link` has the reason. */
export class RemoteAgent implements GatewayAgent {
  readonly events: RecordFeed;
  readonly #remote: RemoteAgentOptions;
  readonly #link: RemoteLink;
  readonly #members: LatestMembers;
  readonly #kept: AgentCatalogue<ClusterMember>;
  readonly #stats: LastAnswers<AgentStats> = new LastAnswers(() => 1);
  readonly #coordinates: LastAnswers<Coordinate | undefined> = new LastAnswers(
    () => this.#members.last?.length ?? 0,
  );
  readonly #logs: LogFeeds;
  /** The connections of commands and queries. */
  readonly #otherClients = new Set<RpcClient>();
  readonly #userEvents = new RemoteEvents(() => this.#dial());
  readonly #heartbeat: NodeJS.Timeout;
  #connection: WatchedConnection | undefined;
  #name = "";
  #isDirect = (): boolean => false;
  #missing: readonly MissingMember[] = [];
  /** What the operator was last told about a fault; empty = all is well. */
  #toldFault = "";
  #wasAway = false;
  #isClosed = false;

  readonly userEvent: GatewayAgent["userEvent"] = (...event) =>
    this.#userEvents.send(event, this.#connection?.silence);
  readonly join: GatewayAgent["join"] = (address, options) =>
    this.#command((client) => client.join([address], options));
  readonly leave: GatewayAgent["leave"] = () => this.#command((client) => client.leave());
  readonly forceLeave: GatewayAgent["forceLeave"] = (name, options) =>
    this.#command((client) => client.forceLeave(name, options));
  readonly updateTags: GatewayAgent["updateTags"] = (change) =>
    this.#command((client) => client.updateTags(change));
  readonly services: ServiceCalls = {
    ...forwardedCalls((call) => this.#command(({ services }) => call(services))),
    list: () => this.#read(({ services }) => services.list()),
  };
  readonly listKeys: GatewayAgent["listKeys"] = () => this.#command((client) => client.listKeys());
  readonly changeKey: GatewayAgent["changeKey"] = (action, key) =>
    this.#command((client) => client[`${action}Key`](key));

  private constructor(remote: RemoteAgentOptions) {
    this.#remote = remote;
    this.events = new RecordFeed(Date.now() * 1_000);
    this.#kept = new AgentCatalogue({
      clock: systemClock,
      // An agent answers a query's request at once, and sends the members' answers between others.
      ask: async (query) => this.#link.client?.query(query),
      isDirect: () => this.#isDirect(),
      tryConnection: tryTcp,
      warn: (text) => remote.onChange?.(text),
    });
    this.#members = new LatestMembers(
      () => this.#fetchView(),
      (view) => this.#observe(view),
    );
    this.#logs = new LogFeeds((level, feed) => followRemoteLog(remote, level, feed));
    this.#link = new RemoteLink(remote, {
      onOpen: (client) => this.#follow(client),
      onLost: (fault) => {
        this.#connection = undefined;
        this.#wasAway = true;
        this.#kept.noteLoss();
        this.#tell(this.#unreachable(fault).message);
      },
    });
    this.#heartbeat = setInterval(() => this.#beat(), HEARTBEAT_MS).unref();
  }

  /**
   * Resolves after the first attempt to connect; `link` has the result.
   *
   * @throws {RpcError} `remote` if the agent answers but does not accept the token.
   */
  static async open(options: RemoteAgentOptions): Promise<RemoteAgent> {
    const agent = new RemoteAgent(options);
    await agent.#link.tried;
    const { wasRefused, fault } = agent.#link;
    if (!wasRefused) return agent;
    await agent.close();
    throw new RpcError("remote", `The agent at ${options.address} refuses: ${fault}`);
  }

  get link(): AgentLink {
    const silence = this.#connection?.silence.reason as RpcError | undefined;
    const fault = this.#link.fault || silence?.message;
    return fault === undefined ? this.#kept.link : { isReady: false, isAnswering: false, fault };
  }

  async members(maxAgeMs: number = DEFAULT_AGE_MS): Promise<readonly ClusterMember[]> {
    try {
      return await this.#members.within(maxAgeMs);
    } catch (error) {
      const { last } = this.#members;
      if (error instanceof RpcError && error.code !== "remote" && last !== undefined) return last;
      throw error;
    }
  }

  async catalogue(maxAgeMs: number = DEFAULT_AGE_MS): Promise<KeptCatalogue> {
    const patienceMs = PATIENCE_MS - (this.#connection?.waitedMs ?? PATIENCE_MS);
    if (patienceMs > 0 && !this.#members.isFresh(maxAgeMs)) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, patienceMs);
        void this.#refresh().then(() => resolve(clearTimeout(timer)));
      });
    }
    return this.#kept;
  }

  trusted(maxAgeMs?: number): Promise<TrustedList> {
    return keptList(this, maxAgeMs);
  }

  async missingMembers(): Promise<readonly MissingMember[]> {
    await this.members();
    return this.#missing;
  }

  stats(): Promise<AgentStats> {
    return this.#stats.orLast("stats", () => this.#read((client) => client.stats()));
  }

  coordinate(name: string): Promise<Coordinate | undefined> {
    const ask = (): Promise<Coordinate | undefined> =>
      this.#read((client) => client.coordinate(name));
    return this.#coordinates.orLast(name, ask);
  }

  async query(query: ClusterQuery): Promise<ClusterAnswers> {
    const asked = askedMembers(await this.members(), query);
    const client = await this.#dial();
    const { payload, nodes, tags, ...rest } = query;
    try {
      const answers = client.query(
        {
          ...rest,
          ...(payload !== undefined && { payload }),
          filterNodes: nodes,
          filterTags: tags,
        },
        // Otherwise the answers would end as if all the other members had been silent.
        { signal: this.#connection?.silence },
      );
      await answers.ready;
      return new RemoteAnswers(asked, answers, client);
    } catch (error) {
      await client.close();
      throw error;
    }
  }

  async logs(level: string): Promise<RecordFeed> {
    this.#connection?.silence.throwIfAborted();
    const { feed, fault } = await this.#logs.read(level);
    if (fault !== "") throw this.#unreachable(fault);
    return feed;
  }

  diagnose(): Promise<Diagnosis> {
    const { address: rpcAddress } = this.#remote;
    return this.#command((client) => diagnose(client, { rpcAddress }));
  }

  metrics(): MetricsSnapshot | undefined {
    return undefined;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#heartbeat);
    this.#kept.close();
    this.events.close();
    await Promise.all([this.#logs.close(), this.#link.close(), this.#closeOtherClients()]);
  }

  /** Subscribes to events before it reads the members, so that no change is missed. */
  async #follow(client: RpcClient): Promise<void> {
    const connection = new WatchedConnection(client, {
      onSilent: ({ message }) => this.#tell(this.#unreachable(message).message),
      onGiveUp: ({ message }) => {
        this.#link.drop(message);
        void this.#closeOtherClients();
      },
    });
    const events = await connection.call(allEvents);
    this.#name = (await connection.call(() => client.stats()))["agent"]?.["name"] ?? "";
    this.#isDirect = directness(client);
    this.#connection = connection;
    if (this.#wasAway) this.events.pushGap("agent-connection-lost");
    this.#wasAway = false;
    copyStream(events, this.events, (event) => {
      // The last known list must be recent also if nobody has asked for a long time.
      if ("members" in event && !namedKinds.has(event.kind)) void this.#refresh();
      return eventRecord(event);
    }).catch(this.#noteFailure);
    this.#members.expire();
    await Promise.all([this.#members.within(0), this.stats()]);
  }

  async #fetchView(): Promise<WholeView> {
    // In this order, because an agent may become ready between the two calls.
    const [knowledge, members] = await this.#read(
      async (client) => [await client.readiness(), await client.members()] as const,
    );
    this.#missing = knowledge?.missingMembers ?? [];
    return { self: this.#name, members, isComplete: true, knowledge };
  }

  #observe(view: WholeView): void {
    const { fault } = this.#kept.observe(view);
    this.#tell(fault && `The agent at ${this.#remote.address} is not ready: ${fault}`);
  }

  /** Events come up to three seconds late, and none says that an agent has become ready or is back. */
  #beat(): void {
    if (this.#connection?.waitedMs !== 0) return;
    const ageMs = AGE_PER_MEMBER_MS * (this.#members.last?.length ?? 0);
    if (this.#toldFault !== "" || !this.#members.isFresh(ageMs)) void this.#refresh();
    else this.stats().catch(this.#noteFailure);
  }

  /** Never rejects: the last list stays, and `link` has the reason. */
  async #refresh(): Promise<void> {
    await this.#members.within(0).catch(this.#noteFailure);
  }

  /** A silent agent and a lost connection show in `link` by themselves. */
  readonly #noteFailure = (error: unknown): void => {
    if (!(error instanceof RpcError) || error.code === "remote") this.#link.drop(String(error));
  };

  /** Tells the operator of each fault once, and of its end. */
  #tell(fault: string): void {
    if (fault === this.#toldFault) return;
    this.#toldFault = fault;
    this.#remote.onChange?.(fault || `Connected to the agent at ${this.#remote.address}`);
  }

  async #read<Value>(call: (client: RpcClient) => Promise<Value>): Promise<Value> {
    if (this.#connection === undefined) throw this.#unreachable(this.link.fault);
    return this.#connection.call(call);
  }

  async #command<Value>(call: (client: RpcClient) => Promise<Value>): Promise<Value> {
    const client = await this.#dial();
    try {
      return await call(client);
    } finally {
      this.#members.expire();
      await client.close();
    }
  }

  async #dial(): Promise<RpcClient> {
    if (this.#isClosed) throw this.#unreachable("the gateway stops");
    const { address, authKey } = this.#remote;
    const signal = this.#connection?.silence;
    try {
      const client = await connectRpc({
        address,
        authKey,
        timeoutMs: CONNECT_MS,
        ...(signal !== undefined && { signal }),
      });
      this.#otherClients.add(client);
      void client.closed.then(() => this.#otherClients.delete(client));
      return client;
    } catch (error) {
      throw this.#unreachable((error as Error).message, error);
    }
  }

  async #closeOtherClients(): Promise<void> {
    await Promise.all([...this.#otherClients].map((client) => client.close()));
  }

  #unreachable(fault: string, cause?: unknown): RpcError {
    const text = `No connection to the agent at ${this.#remote.address}: ${fault}`;
    return new RpcError("dial-failed", text, { cause });
  }
}

/** Subscribes to all events, including those that only our agents have. */
async function allEvents(client: RpcClient): Promise<Subscription<RpcEvent>> {
  const withoutLosses = [...namedKinds].filter((kind) => kind !== "user-events-lost");
  for (const kinds of [namedKinds, withoutLosses]) {
    const events = client.events(["*", ...kinds].join());
    try {
      await events.ready;
      return events;
    } catch (error) {
      if (!(error instanceof RpcError) || error.code !== "remote") throw error;
    }
  }
  const known = client.events("*");
  await known.ready;
  return known;
}
