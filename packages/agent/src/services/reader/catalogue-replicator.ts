/**
 * An agent's RPC port as the source of a `CatalogueReader`, for the gateway, the commands and programs.
 *
 * Our agent has a catalogue of its own. The follower copies it once, and then gets only what has
 * changed. A second connection waits for those changes, since a connection has one call at a time.
 *
 * Of any other agent it reads the whole list again and again, and fetches the documents itself. Events
 * would not do: such an agent holds them back for up to three seconds.
 */
import { CatalogueReader, tryTcp } from "@x/services/node/internal";
import { longDelay, systemClock } from "@x/swim/internal";
import { harmless } from "../../formats/escape-unprintable.ts";
import type { ReaderLink } from "../../readiness.ts";
import type { RpcMember } from "../../rpc/client/client-records.ts";
import type { RpcClient } from "../../rpc/client/rpc-client.ts";
import { RpcError } from "../../rpc/client/rpc-error.ts";
import { type CataloguePage, withAddressBytes } from "./catalogue-page.ts";
import { isSameEpoch } from "./change-log.ts";
import { agentFacts, linkOf, toOriginal } from "./list-state-conversion.ts";
import { type Dialer, ReconnectingClient } from "./reconnecting-client.ts";
import { ConnectionWatchdog } from "./connection-watchdog.ts";

/** How often the agent is asked in any case, in milliseconds. That also shows whether it answers. */
const POLL_INTERVAL_MS = 500;
/** A whole list is read twice as often, but a long one only after this time for each member. */
const POLL_PER_MEMBER_MS = 2;
/** For a caller, a whole list may be this old for each member. */
const AGE_PER_MEMBER_MS = 0.2;
/** How long `refresh` waits before it leaves the last list. Resolvers wait 1 s or more. */
const REFRESH_TIMEOUT_MS = 250;
/** Changes that follow each other this closely share a call. */
const COALESCE_MS = 10;

/** The agent, and who hears of it. */
export interface CatalogueReplicatorOptions extends Dialer {
  /** Whether it tries TCP connections to the instances of failed members. Default `true`. */
  readonly makesTries?: boolean | undefined;
  /** Gets the warnings of the catalogue. */
  readonly warn: (text: string) => void;
  /** Called for each new connection, before the members are read. */
  readonly onOpen?: (connection: ConnectionWatchdog) => Promise<void>;
  /** Called whenever `link` may have changed. `isLost`: the connection has ended, or was given up. */
  readonly onLink: (link: ReaderLink, connection: { readonly isLost: boolean }) => void;
}

/** Follows one agent until `close`. While none answers it keeps its catalogue, and `link` has the reason. */
export class CatalogueReplicator {
  readonly reader: CatalogueReader<RpcMember>;
  readonly remote: ReconnectingClient;
  readonly #options: CatalogueReplicatorOptions;
  readonly #closing = new AbortController();
  #connection: ConnectionWatchdog | undefined;
  #self = "";
  #isDirect = (): boolean => false;
  /** Empty unless the agent has a catalogue. */
  #cursor = "";
  /** While all of that catalogue is being read: the names so far. */
  #listed: Set<string> | undefined;
  /** The last whole list of any other agent. The client gives the same object while nothing changes. */
  #members: readonly RpcMember[] | undefined;
  #isNewConnection = true;
  #fetchedMs = -Infinity;
  #hasList = false;
  #running: Promise<unknown> | undefined;
  #next: Promise<void> | undefined;

  constructor(options: CatalogueReplicatorOptions) {
    const { makesTries = true, warn } = options;
    this.#options = options;
    this.reader = new CatalogueReader({
      clock: systemClock,
      // An agent answers a query's request at once, and sends the members' answers between others.
      // RPC cannot keep a query with relays direct, so that one is gossiped.
      ask: async ({ name, payload, filterNodes, timeoutMs, relayFactor = 0 }) =>
        this.remote.client?.query({ name, payload, filterNodes, timeoutMs, relayFactor }),
      isDirect: () => this.#isDirect(),
      tryConnection: makesTries ? tryTcp : undefined,
      warn: (text) => warn(harmless(text)),
    });
    this.remote = new ReconnectingClient(options, {
      onOpen: (client) => this.#handleConnect(client),
      onLost: (fault) => {
        this.#connection = undefined;
        this.#isNewConnection = true;
        options.onLink({ isReady: false, isAnswering: false, fault }, { isLost: true });
      },
    });
  }

  /** `undefined` while the agent is away. */
  get connection(): ConnectionWatchdog | undefined {
    return this.#connection;
  }

  /** Whether an agent has ever sent its list. */
  get hasList(): boolean {
    return this.#hasList;
  }

  get link(): ReaderLink {
    const silence = this.#connection?.silence.reason as RpcError | undefined;
    const fault = this.remote.disconnectReason || silence?.message;
    const link = linkOf(this.reader);
    return fault === undefined ? link : { ...link, isReady: false, isAnswering: false, fault };
  }

  /** Never rejects. Resolves when the catalogue is at most this old, or when the agent is slow to answer. */
  async refresh(maxAgeMs: number): Promise<void> {
    const patienceMs = REFRESH_TIMEOUT_MS - (this.#connection?.waitedMs ?? REFRESH_TIMEOUT_MS);
    if (patienceMs <= 0 || this.#isFresh(maxAgeMs)) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, patienceMs);
      void this.#readOrDrop().then(() => resolve(clearTimeout(timer)));
    });
  }

  /** The same without a limit of patience. @throws {RpcError} */
  async read(maxAgeMs: number): Promise<void> {
    if (!this.#isFresh(maxAgeMs)) await this.#read();
  }

  /** Something has changed, so the next caller must ask the agent. */
  expire(): void {
    this.#fetchedMs = -Infinity;
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.reader.close();
    await this.remote.close();
  }

  #isFresh(maxAgeMs: number): boolean {
    const leastMs = AGE_PER_MEMBER_MS * (this.#members?.length ?? 0);
    return (
      systemClock.nowMs() - this.#fetchedMs <= (maxAgeMs === 0 ? 0 : Math.max(maxAgeMs, leastMs))
    );
  }

  async #handleConnect(client: RpcClient): Promise<void> {
    const { onLink, onOpen } = this.#options;
    const connection = new ConnectionWatchdog(client, {
      onSilent: () => onLink(this.link, { isLost: false }),
      onGiveUp: ({ message }) => this.remote.drop(message),
    });
    await onOpen?.(connection);
    this.#self = (await connection.call(() => client.stats()))["agent"]?.["name"] ?? "";
    this.#isDirect = directness(client);
    this.#connection = connection;
    await this.#read();
    void this.#pollLoop(connection, client);
  }

  /** Ends with the connection. A command that reads only once has ended before the first look. */
  async #pollLoop(connection: ConnectionWatchdog, client: RpcClient): Promise<void> {
    const { signal } = this.#closing;
    const ended = new AbortController();
    const pauseMs = (): number =>
      this.#members === undefined
        ? POLL_INTERVAL_MS
        : Math.max(POLL_INTERVAL_MS / 2, POLL_PER_MEMBER_MS * this.#members.length);
    let waiting: Promise<void> | undefined;
    for (
      let waitMs = POLL_INTERVAL_MS / 4;
      (await longDelay(waitMs, signal)) && this.#connection === connection;
      waitMs = pauseMs()
    ) {
      if (this.#cursor !== "")
        waiting ??= this.#waitForChanges(client, ended.signal).finally(() => (waiting = undefined));
      if (connection.waitedMs === 0) await this.#readOrDrop();
    }
    ended.abort();
  }

  /** Never rejects. Without it changes come later, with the next look. */
  async #waitForChanges(client: RpcClient, signal: AbortSignal): Promise<void> {
    let waiter: RpcClient | undefined;
    try {
      waiter = await client.connectAgain({ signal });
      while (await longDelay(COALESCE_MS, signal)) {
        await waiter.catalogue({ Cursor: this.#cursor, Wait: true }, { signal });
        await this.#read();
      }
    } catch {
      // The other connection tells of an agent that is away. This one may only have found no room.
      await longDelay(20 * POLL_INTERVAL_MS, signal);
    } finally {
      await waiter?.close();
    }
  }

  /** A silent agent and a lost connection show in `link` by themselves. */
  #readOrDrop(): Promise<void> {
    return this.#read().catch((error: unknown) => {
      if (!(error instanceof RpcError) || error.code === "remote") this.remote.drop(String(error));
    });
  }

  /** Callers that ask during a call share the next one, so no list is older than its question. */
  #read(): Promise<void> {
    const readAfter = async (running: Promise<unknown> | undefined): Promise<void> => {
      // Those who have started that call handle its error.
      await running?.catch(() => {});
      this.#next = undefined;
      return (this.#running = this.#fetch());
    };
    return (this.#next ??= readAfter(this.#running));
  }

  async #fetch(): Promise<void> {
    const [connection, askedMs] = [this.#connection, systemClock.nowMs()];
    if (connection === undefined) throw new RpcError("dial-failed", this.remote.disconnectReason);
    for (let hasMore = true; hasMore;) {
      const page = (await connection.call((client) =>
        client.catalogue({ Cursor: this.#cursor, Wait: false }, {}),
      )) as CataloguePage | undefined;
      if (page === undefined) await this.#fetchMemberList(connection);
      else this.#applyPage(page);
      hasMore = page?.hasMore === true;
      this.#isNewConnection = false;
    }
    [this.#fetchedMs, this.#hasList] = [askedMs, true];
    this.#options.onLink(this.link, { isLost: false });
  }

  #applyPage(page: CataloguePage): void {
    const { cursor, isFirst, hasMore, self, removed, absentMs, knowledge, suspects, verdict } =
      page;
    if (!isSameEpoch(cursor, this.#cursor)) this.#noteRestart();
    [this.#cursor, this.#members] = [cursor, undefined];
    this.reader.setDuties({ fetches: false, isRead: true });
    if (isFirst) this.#listed = new Set();
    const memories = withAddressBytes(page.memories);
    for (const { member } of memories.members) this.#listed?.add(member.name);
    const news = { self, memories, removed, absentMs };
    if (hasMore) return this.reader.update(news);
    const listed = this.#listed;
    this.#listed = undefined;
    this.reader.observe(
      { ...news, listed, isComplete: listed !== undefined, suspects },
      agentFacts(knowledge),
      toOriginal(verdict),
    );
  }

  async #fetchMemberList(connection: ConnectionWatchdog): Promise<void> {
    // In this order, because an agent may become ready between the two calls.
    const [knowledge, members] = await connection.call(
      async (client) => [await client.readiness(), await client.members()] as const,
    );
    if (this.#isNewConnection) this.#noteRestart();
    this.#cursor = "";
    this.reader.setDuties({ fetches: true, isRead: true });
    this.#members = members;
    this.reader.observe(
      { self: this.#self, members, isComplete: true, suspects: knowledge?.suspects ?? [] },
      agentFacts(knowledge, members.length),
    );
  }

  #noteRestart(): void {
    if (this.hasList) this.reader.noteRestart();
  }
}

/**
 * Tells whether an agent sends a query that names one member straight to it, as those do that have
 * the calls for instances. It asks when the answer is first needed, and says no until it knows.
 *
 * @internal
 */
export function directness(client: RpcClient): () => boolean {
  let isDirect = false;
  let asking: Promise<unknown> | undefined;
  return () => {
    asking ??= client.services.list().then(
      () => (isDirect = true),
      () => (isDirect = false),
    );
    return isDirect;
  };
}
