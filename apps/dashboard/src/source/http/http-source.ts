/**
 * The `ClusterSource` for a real cluster, backed by the gateway's HTTP API. It reconnects with
 * exponential backoff of up to ten seconds and resumes streams from their last record.
 */
import type { ServiceJson } from "@x/serf/services";
import type {
  AgentStatus,
  Answer,
  ClusterSource,
  Diagnosis,
  KeyChange,
  KeyResult,
  Question,
  SourceObserver,
} from "../cluster-source.ts";
import { GatewayClient, GatewayError, type RequestOptions } from "./gateway-client.ts";
import {
  fieldsOf,
  readAnswer,
  readCoordinates,
  readDiagnosis,
  readStats,
  readActivity,
  readKeyResult,
  readMembers,
  readServices,
  readStatus,
  recordId,
  timeOf,
} from "./gateway-records.ts";
import { LogReader } from "./log-reader.ts";
import { followServices } from "./service-follower.ts";
import { sleep } from "./sleep.ts";
import { SuspicionTracker } from "./suspicion-tracker.ts";

/**
 * The URL path that streams all kinds of event. The `*` filter matches only Serf's standard events,
 * so the partition and suspicion events must be requested by name.
 */
const EVENTS_PATH =
  "v1/events?filter=*,member-partition,member-partition-healed,member-suspected,suspicion-refuted";
/**
 * Timeout for running the checks of `serf doctor`. It is long because the checks retry members that
 * do not respond.
 */
const DOCTOR_TIMEOUT_MS = 120_000;
const RECONNECTS = "The dashboard reconnects automatically.";
const KEY_ITEM = "serf-rpc-key";
const CHARTS_ITEM = "serf-charts";
const STATS_EVERY_MS = 3_000;
/** Timeout for a status poll, after which the agent is considered hung. */
const STATUS_TIMEOUT_MS = 10_000;
const MEMBERS_EVERY_MS = 30_000;
/**
 * How often network coordinates are polled. They change quickly in a new cluster, so polling starts
 * at the short interval `first`. It slows to `later` once the dashboard has been connected for
 * `younger` milliseconds.
 */
const COORDINATES_EVERY_MS = { first: 5_000, later: 60_000, younger: 60_000 };
const RETRY_MS = { first: 500, most: 10_000 };
/**
 * Delay before refetching the member list after an event. The refetch corrects the dashboard's view
 * in case other events were lost.
 */
const LIST_AFTER_EVENT_MS = 1_000;
/**
 * Events and log lines count as replayed history if their timestamp is more than this long before
 * the dashboard connected. All others count as live.
 */
const PAST_MS = 2_000;

export class HttpSource implements ClusterSource {
  readonly memory: NonNullable<ClusterSource["memory"]>;
  readonly #client: GatewayClient;
  readonly #storage: Storage;
  /** The ID of the last record received on each stream, keyed by the stream's path. */
  readonly #lastRecordIds = new Map<string, number>();
  #lastEventMs: number | undefined;
  /**
   * Whether a `member-suspected` event has arrived on the event stream. If so, the agent supports
   * these events, and suspicions need not be inferred from its log.
   */
  #hasSuspicionEvents = false;
  #wake: (() => void) | undefined;
  /** Schedules a refetch of the members and services. */
  #relist: (() => void) | undefined;

  /** @param storage - persists the user's token and the chart history. */
  constructor(base: URL, storage: Storage) {
    this.#client = new GatewayClient(base);
    this.#storage = storage;
    this.#client.key = storage.getItem(KEY_ITEM) ?? undefined;
    // Include the URL path in the storage key. Dashboards behind the same proxy have the same
    // origin and so share their storage, and would otherwise overwrite each other's charts.
    const item = `${CHARTS_ITEM} ${base.pathname}`;
    this.memory = {
      read: () => storage.getItem(item) ?? undefined,
      write: (text) => storage.setItem(item, text),
    };
  }

  nowMs(): number {
    return Date.now() + this.#client.clockOffsetMs;
  }

  unlock(key: string): void {
    this.#client.key = key;
    this.#storage.setItem(KEY_ITEM, key);
    this.#wake?.();
  }

  watch(observer: SourceObserver): () => void {
    const stop = new AbortController();
    const { signal } = stop;
    void this.#pollLoop(observer, signal);
    return () => stop.abort();
  }

  async sendEvent(event: {
    readonly name: string;
    readonly payload: string;
    readonly coalesce: boolean;
  }): Promise<void> {
    await this.#client.json("POST", "v1/events", { body: event });
  }

  async ask(
    query: Question,
    listener: (answer: Answer) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { name, payload, nodes, tags, timeoutMs } = query;
    const body = {
      name,
      payload,
      nodes,
      tags,
      ack: true,
      ...(timeoutMs !== undefined && { timeout: `${timeoutMs}ms` }),
    };
    await this.#client.stream("POST", "v1/queries", { body, signal }, (record) => {
      const { error } = fieldsOf(record);
      if (typeof error === "string")
        throw new GatewayError(503, `The query was sent, but responses may be missing: ${error}.`);
      const response = readAnswer(record);
      if (response !== undefined) listener(response);
    });
  }

  async forceLeave(name: string, options: { readonly prune: boolean }): Promise<void> {
    const path = `v1/members/${encodeURIComponent(name)}/force-leave`;
    await this.#client.json("POST", path, { body: options });
  }

  async drain(
    change: Parameters<NonNullable<ClusterSource["drain"]>>[0],
  ): Promise<string | undefined> {
    const { isDrained, reason, ...which } = change;
    let warning: string | undefined;
    await this.#client.json(isDrained ? "PUT" : "DELETE", "v1/drain", {
      body: isDrained ? { ...which, reason: reason || undefined } : which,
      onWarning: (text) => (warning = text),
    });
    this.#relist?.();
    return warning;
  }

  async serviceDetails(service: string, signal: AbortSignal): Promise<ServiceJson> {
    const path = `v1/services/${encodeURIComponent(service)}`;
    return (await this.#client.json("GET", path, { signal })) as ServiceJson;
  }

  async examine(): Promise<Diagnosis> {
    const signal = AbortSignal.timeout(DOCTOR_TIMEOUT_MS);
    return readDiagnosis(await this.#client.json("GET", "v1/doctor", { signal }));
  }

  listKeys(): Promise<KeyResult> {
    return this.#keys("GET", "v1/keys");
  }

  changeKey(change: KeyChange, key: string): Promise<KeyResult> {
    return this.#keys("POST", `v1/keys/${change}`, { key });
  }

  /**
   * Runs a key operation. The gateway reports a total failure as an HTTP error whose body is still
   * a key result. That result is returned instead of thrown, so that each member's error can be
   * shown.
   */
  async #keys(method: string, path: string, body?: unknown): Promise<KeyResult> {
    try {
      return readKeyResult(await this.#client.json(method, path, { body }));
    } catch (error) {
      if (error instanceof GatewayError && "members" in fieldsOf(error.fields)) {
        return readKeyResult(error.fields);
      }
      throw error;
    }
  }

  /**
   * The main loop, which polls the agent's status and statistics. The dashboard counts as connected
   * while these polls succeed. The other pollers and the event and log streams run only while it is
   * connected.
   */
  async #pollLoop(observer: SourceObserver, signal: AbortSignal): Promise<void> {
    let lastContactMs: number | undefined;
    let hasLastData = false;
    let retryMs = RETRY_MS.first;
    let live: AbortController | undefined;
    const log = new LogReader(observer);
    while (!signal.aborted) {
      let pauseMs = STATS_EVERY_MS;
      try {
        const agentStatus = await this.#pollStatus(observer);
        if (live === undefined) observer.membersListed(await this.#members(), this.nowMs());
        observer.statusRead(agentStatus, this.nowMs());
        if (live === undefined) {
          live = new AbortController();
          const whileLive = AbortSignal.any([signal, live.signal]);
          const lists = [
            this.#listMembers(observer, whileLive),
            followServices(
              () => this.#services(),
              (services) => observer.servicesListed(services, this.nowMs()),
              whileLive,
            ),
          ];
          this.#relist = () => lists.forEach((soon) => soon());
          void this.#followCoordinates(observer, whileLive);
          void this.#followEvents(observer, log, whileLive);
          if (agentStatus.may.logs) void this.#followLog(observer, log, whileLive);
          observer.connectionChanged({ kind: "live" });
        }
        lastContactMs = this.nowMs();
        retryMs = RETRY_MS.first;
      } catch (error) {
        live?.abort();
        live = undefined;
        const { message, status } = asGatewayError(error);
        if (status === 401) {
          const wasRefused = this.#client.key !== undefined;
          observer.connectionChanged({ kind: "locked", wasRefused });
          pauseMs = Infinity;
        } else {
          const reason =
            status === 503 || status === 0 ? `${asSentence(message)} ${RECONNECTS}` : message;
          observer.connectionChanged({ kind: "lost", sinceMs: lastContactMs, reason });
          // If the agent is down when the page opens, show the gateway's cached data.
          if (lastContactMs === undefined && !hasLastData)
            hasLastData = await this.#readLastData(observer);
          pauseMs = retryMs;
          retryMs = Math.min(RETRY_MS.most, retryMs * 1.6);
        }
      }
      await this.#pause(pauseMs, signal);
    }
    live?.abort();
  }

  /**
   * Reads the agent's status and statistics.
   *
   * @throws {GatewayError} 401 if the token is missing or wrong, 503 if the agent does not respond.
   */
  async #pollStatus(observer: SourceObserver): Promise<AgentStatus> {
    const signal = AbortSignal.timeout(STATUS_TIMEOUT_MS);
    const status = readStatus(await this.#client.json("GET", "v1/status", { signal }));
    this.#client.serverName = status.isInsideAgent ? "The agent" : "The serf ui process";
    // Fail before fetching the statistics if the agent is down, because the gateway would return
    // stale values.
    if (status.fault !== undefined) {
      throw new GatewayError(503, `The agent is not responding: ${status.fault}.`);
    }
    const stats = readStats(await this.#client.json("GET", "v1/agent", { signal }));
    observer.statsRead(stats, this.nowMs());
    return status;
  }

  /** Loads the gateway's cached members and services. Returns false if there are none. */
  async #readLastData(observer: SourceObserver): Promise<boolean> {
    try {
      observer.membersListed(await this.#members(), this.nowMs());
      observer.servicesListed(await this.#services(), this.nowMs());
      return true;
    } catch {
      // The requests fail if the gateway has never reached its agent, because nothing is cached.
      return false;
    }
  }

  async #members(): Promise<ReturnType<typeof readMembers>> {
    return readMembers(await this.#client.json("GET", "v1/members"));
  }

  async #services(): Promise<readonly ServiceJson[]> {
    return readServices(await this.#client.json("GET", "v1/services"));
  }

  /**
   * Polls the member list periodically. Returns a function that schedules an extra poll in one
   * second.
   */
  #listMembers(observer: SourceObserver, signal: AbortSignal): () => void {
    let soon: ReturnType<typeof setTimeout> | undefined;
    const list = async (): Promise<void> => {
      soon = undefined;
      // Ignore connection errors here, because `#pollLoop` reports them.
      const members = await this.#members().catch(() => undefined);
      if (members !== undefined && !signal.aborted) observer.membersListed(members, this.nowMs());
    };
    const timer = setInterval(() => void list(), MEMBERS_EVERY_MS);
    signal.addEventListener("abort", () => {
      clearInterval(timer);
      clearTimeout(soon);
    });
    return () => {
      if (!signal.aborted) soon ??= setTimeout(() => void list(), LIST_AFTER_EVENT_MS);
    };
  }

  async #followCoordinates(observer: SourceObserver, signal: AbortSignal): Promise<void> {
    const startMs = Date.now();
    while (!signal.aborted) {
      const response = await this.#client.json("GET", "v1/coordinates").catch(() => undefined);
      if (signal.aborted) return;
      if (response !== undefined) observer.coordinatesKnown(readCoordinates(response));
      const isYoung = Date.now() - startMs < COORDINATES_EVERY_MS.younger;
      await sleep(isYoung ? COORDINATES_EVERY_MS.first : COORDINATES_EVERY_MS.later, signal);
    }
  }

  async #followEvents(
    observer: SourceObserver,
    log: LogReader,
    signal: AbortSignal,
  ): Promise<void> {
    const startMs = this.nowMs();
    const caughtUp = (): void => log.eventsBegin(this.nowMs());
    await this.#followStream(EVENTS_PATH, { signal, caughtUp }, (record) => {
      const timeMs = timeOf(fieldsOf(record)["time"]);
      if (timeMs !== undefined) log.eventsBegin(timeMs);
      // A `gap` record, which reports lost events, may have no timestamp. It then takes the time of
      // the previous event.
      const activity = readActivity(record, this.#lastEventMs ?? startMs);
      if (activity?.kind === "member-suspected") this.#hasSuspicionEvents = true;
      // Ignore a gap before the first event. It only means that the gateway had already evicted
      // older events when the page was opened.
      if (activity === undefined || (activity.kind === "gap" && this.#lastEventMs === undefined))
        return;
      this.#lastEventMs = activity.atMs;
      const isPast = activity.atMs < startMs - PAST_MS;
      observer.happened(activity, isPast);
      if (!isPast && activity.kind !== "user" && activity.kind !== "query") this.#relist?.();
    });
  }

  /**
   * Streams the agent's log. A HashiCorp Serf agent emits no suspicion events, so for such an agent
   * suspicions are inferred from the log.
   */
  async #followLog(observer: SourceObserver, log: LogReader, signal: AbortSignal): Promise<void> {
    const suspicions = new SuspicionTracker(observer, signal);
    const startMs = this.nowMs();
    await this.#followStream("v1/logs", { signal }, (record) => {
      const activity = log.read(record);
      if (activity?.kind !== "member-suspected" || this.#hasSuspicionEvents) return;
      if (activity.atMs > startMs - PAST_MS) suspicions.add(activity);
    });
  }

  /** Reads a stream, resuming from the last record after a disconnect. */
  async #followStream(
    path: string,
    request: RequestOptions & { readonly signal: AbortSignal },
    listener: (record: unknown) => void,
  ): Promise<void> {
    const { signal } = request;
    let retryMs = RETRY_MS.first;
    while (!signal.aborted) {
      // On the first connection, the ID 0 asks the gateway to replay all records that it has
      // stored.
      const options = { ...request, lastRecordId: this.#lastRecordIds.get(path) ?? 0 };
      const read = (record: unknown): void => {
        const id = recordId(record);
        if (id !== undefined) this.#lastRecordIds.set(path, id);
        retryMs = RETRY_MS.first;
        listener(record);
      };
      // Ignore connection errors here, because `#pollLoop` reports them.
      await this.#client.stream("GET", path, options, read).catch(() => undefined);
      await sleep(retryMs, signal);
      retryMs = Math.min(RETRY_MS.most, retryMs * 1.6);
    }
  }

  /** Waits between two polls. Resolves early if the user enters a token. */
  async #pause(ms: number, signal: AbortSignal): Promise<void> {
    const woken = new AbortController();
    this.#wake = () => woken.abort();
    await sleep(ms, signal, woken.signal);
    this.#wake = undefined;
  }
}

function asGatewayError(error: unknown): GatewayError {
  if (error instanceof GatewayError) return error;
  return new GatewayError(0, `The dashboard could not process a response (${String(error)}).`);
}

/** Adds a full stop, which the gateway's messages may lack. */
function asSentence(text: string): string {
  return /[.?!]$/.test(text) ? text : `${text}.`;
}
