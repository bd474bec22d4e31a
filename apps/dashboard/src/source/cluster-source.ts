/**
 * The interface through which the page gets its data: from an agent over HTTP, or from a simulation
 * in the browser.
 *
 * Times are milliseconds since 1970 by the source's clock. In a simulation this clock may run
 * faster or slower than real time.
 */
import type { ServiceJson } from "@x/serf/services";
import type { Coordinate } from "@x/vivaldi";

/** A member's status, as the agent reports it. */
export type MemberStatus = "alive" | "leaving" | "left" | "failed" | "none";

/** A member, with the fields of `serf members -format=json`. */
export interface SourceMember {
  readonly name: string;
  /** IP address and port, as in commands. */
  readonly address: string;
  readonly status: MemberStatus;
  readonly tags: Readonly<Record<string, string>>;
  readonly protocol: { readonly min: number; readonly max: number; readonly version: number };
}

/** The kinds of changes that a member can have. The first five are the agent's events. */
export type MemberActivityKind =
  | "member-join"
  | "member-leave"
  | "member-failed"
  | "member-update"
  | "member-reap"
  /** The member missed a probe and can still refute the suspicion. */
  | "member-suspected"
  | "suspicion-refuted"
  /** Many members failed or recovered together, which suggests a network partition. */
  | "member-partition"
  | "member-partition-healed"
  /** The member added, drained or removed instances. The dashboard derives this event. */
  | "instances-changed";

export interface MemberActivity {
  readonly kind: MemberActivityKind;
  readonly atMs: number;
  readonly names: readonly string[];
  /** The members after the change, if the source knows them. */
  readonly members?: readonly SourceMember[];
  /** What has changed, such as "web is critical", or "added web" for `instances-changed`. */
  readonly detail?: string | undefined;
}

/** A key operation that the agent received. `refused` means that the previous operation failed. */
export interface KeyActivity {
  readonly kind: "key";
  readonly atMs: number;
  readonly step: KeyChange | "refused";
}

export interface MessageActivity {
  readonly kind: "user" | "query";
  readonly atMs: number;
  readonly name: string;
  /** The payload as a string. Non-UTF-8 data is base64-encoded and prefixed with `base64:`. */
  readonly payload: string;
}

/** Some events were lost. `count` says how many; 0 if unknown. */
export interface ActivityGap {
  readonly kind: "gap";
  readonly atMs: number;
  readonly count: number;
}

export type Activity = MemberActivity | MessageActivity | KeyActivity | ActivityGap;

/** Statistics of the agent, in groups, as from `serf info -format=json`. */
export type AgentStats = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** The completeness of the agent's member list, and the permissions of the user's token. */
export interface AgentStatus {
  /** Why the list may be incomplete; empty if it can be trusted. */
  readonly doubt: string;
  /** Whether the service list is in the `unknown` state (docs/details/gateway.md#list-states). */
  readonly isListUnknown?: boolean;
  /** Members that the agent knew before its restart, and has not heard of since. */
  readonly missing: readonly { readonly name: string; readonly address: string }[];
  readonly may: { readonly change: boolean; readonly keys: boolean; readonly logs: boolean };
}

/** Whether the page shows live data. */
export type Connection =
  | { readonly kind: "connecting" }
  | { readonly kind: "live" }
  /**
   * `sinceMs`: when the last data arrived; `undefined` if there was none since the page was opened.
   * `reason` is a sentence that says what to do.
   */
  | { readonly kind: "lost"; readonly sinceMs: number | undefined; readonly reason: string }
  /** The agent needs a token. */
  | { readonly kind: "locked"; readonly wasRefused: boolean };

/** Receives all data from the source. */
export interface SourceObserver {
  connectionChanged(connection: Connection): void;
  /** Replaces the member list, which includes members of every status. */
  membersListed(members: readonly SourceMember[], atMs: number): void;
  /** Replaces the service list, which does not include check outputs. */
  servicesListed(services: readonly ServiceJson[], atMs: number): void;
  /** Reports an event. `isPast` marks replayed history, which does not change a member's status. */
  happened(happening: Activity, isPast: boolean): void;
  coordinatesKnown(coordinates: ReadonlyMap<string, Coordinate>): void;
  statsRead(figures: AgentStats, atMs: number): void;
  statusRead(status: AgentStatus, atMs: number): void;
  /** Reports one line of the agent's log. Lines arrive oldest first. */
  logged(line: string): void;
}

/** A query to the members. */
export interface Question {
  readonly name: string;
  readonly payload: string;
  /** Restricts the query to these members. An empty array selects all members. */
  readonly nodes: readonly string[];
  /** Restricts the query to members whose tags match these regular expressions. */
  readonly tags: Readonly<Record<string, string>>;
  readonly timeoutMs: number | undefined;
}

export type Answer =
  | { readonly kind: "ack"; readonly from: string }
  | { readonly kind: "response"; readonly from: string; readonly payload: string }
  /** `missing`: the members that did not answer, if the source knows them. */
  | { readonly kind: "done"; readonly missing: readonly string[] | undefined };

/** The result of a key operation. */
export interface KeyResult {
  /** The number of members that were queried. */
  readonly memberCount: number;
  readonly responseCount: number;
  readonly errorCount: number;
  /** For each key, how many members have it. Only filled when keys are listed. */
  readonly keys: Readonly<Record<string, number>>;
  /** For each key, how many members encrypt with it; absent if the source does not know. */
  readonly primaryKeys: Readonly<Record<string, number>> | undefined;
  /** The errors and messages of members, by name. */
  readonly messages: Readonly<Record<string, string>>;
  /** A summary of the error; absent if there was none. */
  readonly error?: string;
}

/** A problem of the cluster. */
export interface Finding {
  readonly problem: string;
  /** The observation that shows the problem. */
  readonly evidence: string;
  /** The command that fixes the problem. */
  readonly fix: string;
}

/** The result of `serf doctor`. */
export interface Diagnosis {
  readonly findings: readonly Finding[];
  /** The checks that could not be run. */
  readonly unchecked: readonly string[];
}

export type KeyChange = "install" | "use" | "remove";

/** A cluster that the dashboard can display and control. Errors have user-facing messages. */
export interface ClusterSource {
  /** Persists the charts across page reloads. Absent for simulations, which restart on reload. */
  readonly memory?: { read(): string | undefined; write(text: string): void };
  /** Subscribes an observer and returns a function that unsubscribes it. */
  watch(observer: SourceObserver): () => void;
  /** The current time of the source's clock. */
  nowMs(): number;
  /** Passes the token that the user has typed. */
  unlock?(key: string): void;
  sendEvent(event: {
    readonly name: string;
    readonly payload: string;
    readonly coalesce: boolean;
  }): Promise<void>;
  /** Sends a query and reports each ack and response, then `done`, unless `signal` aborts first. */
  ask(question: Question, onAnswer: (answer: Answer) => void, signal: AbortSignal): Promise<void>;
  forceLeave(name: string, options: { readonly prune: boolean }): Promise<void>;
  /** Starts or ends a drain of the local member, a local service or a local instance. */
  drain?(change: {
    readonly isDrained: boolean;
    readonly service?: string | undefined;
    readonly id?: string | undefined;
    readonly reason?: string;
  }): Promise<void>;
  /** Fetches a service's check outputs and drain times from its members. */
  serviceDetails?(service: string, signal: AbortSignal): Promise<ServiceJson>;
  /** Runs the doctor, which takes a few seconds. Not available in simulations. */
  examine?(): Promise<Diagnosis>;
  listKeys(): Promise<KeyResult>;
  changeKey(change: KeyChange, key: string): Promise<KeyResult>;
}
