/** What can happen to a member's services, and what comes of it. */
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import type { CheckState, Tags } from "../instance/service-tags.ts";
import type { CheckResult } from "./check-status.ts";
import type { Elsewhere } from "./drains.ts";
import type { MemberState } from "./member-state.ts";
import type { MemberNote } from "./log-notes.ts";
import type { ProgramResult, ProgramSource } from "./program-instances.ts";
import type { CheckRun } from "./check-results.ts";
import type { SavedServices } from "./saved-services.ts";
import type {
  DrainRequest,
  DrainTarget,
  Heartbeat,
  RegisterOptions,
  ServiceErrorCode,
} from "./service-calls-api.ts";

/** What a change that may bring new checks can say of them. */
export interface NewChecks {
  /** Where they find an instance that has no address of its own. Default: as before. */
  readonly host?: string | undefined;
  /** By the keys of checks. To get them, try the change, run its new checks, and apply it again. */
  readonly firstResults?: ReadonlyMap<string, CheckResult> | undefined;
}

/** What a configuration says. */
export interface MemberConfig extends NewChecks {
  readonly tags?: Tags | undefined;
  /** Entries as in an agent's configuration. Any value is checked. */
  readonly services: readonly unknown[];
}

/** The first change. */
export interface MemberStart extends MemberConfig {
  readonly kind: "start";
  /** `saved` of the last state before a restart. */
  readonly saved?: SavedServices | undefined;
  /** Its `keptTags`. Default: the drains in `saved`. */
  readonly keptTags?: Tags | undefined;
}

/** Adds an instance of the program in which the member runs. */
export interface ProgramInstance extends Pick<NewChecks, "host"> {
  readonly kind: "announce";
  /** An entry without checks. */
  readonly service: object;
  /** Its first results. A source without one passes. */
  readonly first: Readonly<Partial<Record<ProgramSource, CheckState | undefined>>>;
}

/** A change to a member's services. More kinds may be added. */
export type MemberChange =
  | MemberStart
  | ({ readonly kind: "reload" } & MemberConfig)
  /** Replaces `otherTags`. */
  | { readonly kind: "tags"; readonly tags: Tags }
  | ({ readonly kind: "register"; readonly services: readonly unknown[] } & RegisterOptions &
      NewChecks)
  | ({ readonly kind: "deregister" | "deregister-check"; readonly id: string } & NewChecks)
  | ProgramInstance
  | ({ readonly kind: "program-result" } & ProgramResult)
  /** Removes an instance announced by the application. */
  | { readonly kind: "withdraw"; readonly id: string }
  | ({ readonly kind: "drain" } & DrainRequest & Elsewhere)
  | ({ readonly kind: "end-drain" } & DrainTarget & Elsewhere)
  | ({ readonly kind: "heartbeat" } & Heartbeat)
  | ({ readonly kind: "result" } & CheckRun)
  /**
   * Expires flap damping holds, heartbeats and drains. This change is never rejected, and is safe
   * to apply early.
   */
  | { readonly kind: "time" };

/** One reason why a change is refused. Its text quotes no value that may hold a secret. */
export interface MemberFault {
  readonly code: ServiceErrorCode;
  readonly message: string;
  /** The very item of `services` that is at fault, so that the caller can find its file. */
  readonly entry?: unknown;
}

/** A change that has succeeded. */
export interface AcceptedChange {
  readonly faults?: undefined;
  readonly state: MemberState;
  /** For the log. */
  readonly notes: readonly MemberNote[];
  /** For the caller. */
  readonly warnings: readonly string[];
  /** The instances that a registration has added or replaced, in its order. */
  readonly added: readonly InstanceDefinition[];
}

/** The result of a change: either errors or the next state. */
export type ChangeOutcome =
  | AcceptedChange
  | { readonly faults: readonly MemberFault[]; readonly state?: undefined };
