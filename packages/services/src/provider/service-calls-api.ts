/** The API for registering, draining and listing an agent's local service instances. */
import type { ServiceInput } from "../definitions/service-entry.ts";
import type { AnnouncedState, InstanceFields } from "../instance/instance.ts";
import type { CheckState } from "../instance/service-tags.ts";
import type { Rejection } from "../instance/rejection.ts";

/** The reason why a service call failed. More codes may be added. */
export type ServiceErrorCode =
  /** The member has no such service, instance or check. */
  | "not-found"
  /** A definition or argument is invalid or exceeds a limit. */
  | "refused"
  /** The agent lacks this feature, as HashiCorp Serf does. */
  | "unsupported";

/**
 * Thrown when a service call fails, in which case nothing was changed. The message is for the
 * operator, and may have several lines.
 */
export class ServiceError extends Error {
  override readonly name = "ServiceError";
  readonly code: ServiceErrorCode;
  /** Why a registration was rejected, in a form that is safe to log. @internal */
  declare rejection?: Rejection;

  constructor(code: ServiceErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }

  /**
   * Makes `instanceof` compare the error's name, so that it also works across bundles that each
   * contain their own copy of this class.
   */
  static override [Symbol.hasInstance](value: unknown): value is ServiceError {
    return value instanceof Error && value.name === "ServiceError";
  }
}

/** Attaches a rejection to an error. It is internal, so the public constructor does not take it. */
export function withRejection(error: ServiceError, rejection: Rejection | undefined): ServiceError {
  if (rejection !== undefined) error.rejection = rejection;
  return error;
}

/** Selects a service or an instance to drain. If both are omitted, the whole member is drained. */
export interface DrainTarget {
  /** Selects all local instances of this service. */
  readonly service?: string | undefined;
  /** Selects the instance with this ID. */
  readonly id?: string | undefined;
}

/** A drain to start. */
export interface DrainRequest extends DrainTarget {
  /** The reason to display, up to 512 bytes. Default `maintenance`. */
  readonly reason?: string | undefined;
  /** The duration of the drain in milliseconds. Default: until the drain is ended explicitly. */
  readonly forMs?: number | undefined;
  /** The user requesting the drain. The agent does not verify it. */
  readonly account?: string | undefined;
}

/**
 * An active drain. Its times are in Unix milliseconds, and are absent if the agent is HashiCorp
 * Serf.
 */
export interface Drain extends DrainTarget {
  readonly reason: string;
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  readonly account?: string | undefined;
}

/**
 * A heartbeat for a `ttl` health check. Specify `id` or `check`. If the instance has several TTL
 * checks, `check` is required.
 */
export interface Heartbeat {
  /** The instance ID. */
  readonly id?: string | undefined;
  /** The check ID. */
  readonly check?: string | undefined;
  /** The health state to report. Default `passing`. */
  readonly state?: CheckState | undefined;
  /** Human-readable output, which is truncated to 512 bytes. */
  readonly output?: string | undefined;
}

/**
 * The status of a local health check. Settings are omitted because they may contain secrets, and
 * long strings are truncated.
 */
export interface OwnCheck {
  readonly id: string;
  readonly name: string;
  readonly notes: string;
  /** The check type, such as `http` or `ttl`. */
  readonly kind: string;
  readonly state: CheckState;
  readonly output: string;
}

/** A local instance and the status of its health checks. */
export interface OwnInstance extends InstanceFields {
  /** The state derived from health checks and flap damping, ignoring drains. */
  readonly state: Exclude<AnnouncedState, "drained">;
  /** Whether the instance was added by `register` rather than by the configuration. */
  readonly isRegistered: boolean;
  /** Set while the instance awaits its first check result. Its `state` is then `standby`. */
  readonly isPending?: true;
  /** When flap damping releases the instance if it stays stable, in Unix milliseconds. */
  readonly heldUntilMs?: number | undefined;
  readonly checks: readonly OwnCheck[];
}

/** Options for re-registering instances. */
export interface RegisterOptions {
  /**
   * When re-registering an instance in Consul's format, remove the health checks that the new
   * definition omits. Re-registering in the native format always removes those checks. Default
   * `false`.
   */
  readonly replacesChecks?: boolean | undefined;
  /**
   * Whether to treat the caller as untrusted. An untrusted caller cannot change an instance's
   * address or port if that would redirect an existing health check that may send a secret. Callers
   * that use the services token are always untrusted. Default `false`.
   */
  readonly isLimited?: boolean | undefined;
}

/** The start of the warning that a change is applied, but not saved. */
export const UNSAVED_PREFIX = "the agent cannot write ";

/** The warnings returned by a successful call. */
export interface Warned {
  readonly warnings: readonly string[];
}

/**
 * The service API, available as `agent.services` in process and as `client.services` over RPC. Each
 * call resolves once the change is visible on the local member, or rejects with a {@link
 * ServiceError}. Above 20 registrations and deregistrations per second, tag updates may lag by up
 * to 50 ms. `list` and `heartbeat` wait for pending tag updates.
 *
 * With a HashiCorp Serf agent, only `drain` and `endDrain` work, and they do not support `id` or
 * `forMs`.
 */
export interface ServiceCalls {
  /**
   * Atomically adds instances and health checks, replacing any with the same IDs. Script checks are
   * rejected.
   */
  register(
    entries: readonly ServiceInput[],
    options?: RegisterOptions,
  ): Promise<Warned & { readonly ids: readonly string[] }>;
  /** Removes a registered instance. Any warnings are passed to `onWarning`. */
  deregister(
    id: string,
    options?: {
      /** Receives any warnings that the call produces. */
      readonly onWarning?: ((text: string) => void) | undefined;
    },
  ): Promise<void>;
  /** Removes a registered health check. */
  deregisterCheck(
    id: string,
    options?: {
      /** Receives any warnings that the call produces. */
      readonly onWarning?: ((text: string) => void) | undefined;
    },
  ): Promise<void>;
  /** Sends a heartbeat to a TTL check. */
  heartbeat(
    heartbeat: Heartbeat,
    options?: {
      /** Receives any warnings that the call produces. */
      readonly onWarning?: ((text: string) => void) | undefined;
    },
  ): Promise<void>;
  /** Starts a drain, and resolves once it has been broadcast to the cluster. */
  drain(request?: DrainRequest): Promise<Warned>;
  /** Ends the drain that was started with the same target, if there is one. */
  endDrain(target?: DrainTarget): Promise<Warned & { readonly hasEnded: boolean }>;
  /** Lists the local member's instances, drains and health checks. */
  list(): Promise<{
    readonly instances: readonly OwnInstance[];
    readonly drains: readonly Drain[];
    /**
     * Member-level health checks, which apply to all of the member's instances. Absent if there are
     * none.
     */
    readonly memberChecks?: readonly OwnCheck[];
  }>;
}

/** Creates a proxy that routes every call through `run`, for example to connect on demand. */
export function forwardedCalls(
  run: <Result>(call: (services: ServiceCalls) => Promise<Result>) => Promise<Result>,
): ServiceCalls {
  return {
    register: (entries, options) => run((services) => services.register(entries, options)),
    deregisterCheck: (id, options) => run((services) => services.deregisterCheck(id, options)),
    deregister: (id, options) => run((services) => services.deregister(id, options)),
    heartbeat: (heartbeat, options) => run((services) => services.heartbeat(heartbeat, options)),
    drain: (request) => run((services) => services.drain(request)),
    endDrain: (target) => run((services) => services.endDrain(target)),
    list: () => run((services) => services.list()),
  };
}
