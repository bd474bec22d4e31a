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
export type MemberHappeningKind =
  | "member-join"
  | "member-leave"
  | "member-failed"
  | "member-update"
  | "member-reap"
  /** The member does not answer, and has time to refute. */
  | "member-suspected"
  | "suspicion-refuted"
  /**
   * A large share of the members has failed or returned together: probably the network was split.
   */
  | "member-partition"
  | "member-partition-healed"
  /** It has added, drained or removed instances. The page finds that out itself. */
  | "instances-changed";

export interface MemberHappening {
  readonly kind: MemberHappeningKind;
  readonly atMs: number;
  readonly names: readonly string[];
  /** The members after the change, if the source knows them. */
  readonly members?: readonly SourceMember[];
  /** What has changed, such as "web is critical", or "added web" for `instances-changed`. */
  readonly detail?: string | undefined;
}

/** The agent has received a step of a change of keys, or has refused the last one. */
export interface KeyHappening {
  readonly kind: "key";
  readonly atMs: number;
  readonly step: KeyChange | "refused";
}

export interface MessageHappening {
  readonly kind: "user" | "query";
  readonly atMs: number;
  readonly name: string;
  /** As text. A payload that is not UTF-8 is base64 after `base64:`. */
  readonly payload: string;
}

/** Some events were lost. `count` says how many; 0 if unknown. */
export interface GapHappening {
  readonly kind: "gap";
  readonly atMs: number;
  readonly count: number;
}

export type Happening = MemberHappening | MessageHappening | KeyHappening | GapHappening;

/** Statistics of the agent, in groups, as from `serf info -format=json`. */
export type AgentFigures = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** What the agent knows about its own list, and what the user's token allows. */
export interface AgentStatus {
  /** Why the list may be incomplete; empty if it can be trusted. */
  readonly doubt: string;
  /** Whether its list of services is neither complete nor remembered. */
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
  /** The complete list with members of every status. It replaces the list before. */
  membersListed(members: readonly SourceMember[], atMs: number): void;
  /** All services, without the outputs of checks. It replaces the list before. */
  servicesListed(services: readonly ServiceJson[], atMs: number): void;
  /** `isPast`: the event is older than the list, so it does not change a status. */
  happened(happening: Happening, isPast: boolean): void;
  coordinatesKnown(coordinates: ReadonlyMap<string, Coordinate>): void;
  figuresRead(figures: AgentFigures, atMs: number): void;
  statusRead(status: AgentStatus, atMs: number): void;
  /** A line of the agent's log, the oldest first. */
  logged(line: string): void;
}

/** A query to the members. */
export interface Question {
  readonly name: string;
  readonly payload: string;
  /** Ask only these members; empty = all. */
  readonly nodes: readonly string[];
  /** Ask only members whose tags match these expressions. */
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
  /** How many members were asked. */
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
  /** The command that solves it. */
  readonly fix: string;
}

/** What the doctor has found. */
export interface Diagnosis {
  readonly findings: readonly Finding[];
  /** The checks that it could not make. */
  readonly unchecked: readonly string[];
}

export type KeyChange = "install" | "use" | "remove";

/** A cluster that the page can show and control. Promises reject with a sentence for the user. */
export interface ClusterSource {
  /** Keeps the charts while the page is loaded again. A simulation starts anew instead. */
  readonly memory?: { read(): string | undefined; write(text: string): void };
  /** Starts to send data to the observer. Returns a function that ends this. */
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
  /** Calls `told` for each answer, the last time with `done`. Aborting ends this. */
  ask(question: Question, told: (answer: Answer) => void, signal: AbortSignal): Promise<void>;
  forceLeave(name: string, options: { readonly prune: boolean }): Promise<void>;
  /** Starts or ends a drain of the agent's own member, of one of its services, or of one instance. */
  drain?(change: {
    readonly isDrained: boolean;
    readonly service?: string | undefined;
    readonly id?: string | undefined;
    readonly reason?: string;
  }): Promise<void>;
  /** One service, with what only its members know: outputs of checks, and ages of drains. */
  serviceDetails?(service: string, signal: AbortSignal): Promise<ServiceJson>;
  /** Looks for problems, which takes some seconds. A simulation does not have it. */
  examine?(): Promise<Diagnosis>;
  listKeys(): Promise<KeyResult>;
  changeKey(change: KeyChange, key: string): Promise<KeyResult>;
}
