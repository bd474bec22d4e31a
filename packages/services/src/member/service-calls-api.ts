/** What a program can ask of an agent about the instances of that agent's own member. */
import type { ServiceInput } from "../definitions/service-entry.ts";
import type { AnnouncedState, InstanceFields } from "../instance/instance.ts";
import type { CheckState } from "../instance/service-tags.ts";

/** Why a call has failed. The list may grow. */
export type ServiceErrorCode =
  /** The member has no such service, instance or check. */
  | "not-found"
  /** A definition or an argument is invalid, or above a limit. */
  | "refused"
  /** The agent is HashiCorp Serf or an earlier release. */
  | "unsupported";

/**
 * Thrown when a service call fails, in which case nothing was changed. The message is for the
 * operator, and may have several lines.
 */
export class ServiceError extends Error {
  override readonly name = "ServiceError";
  readonly code: ServiceErrorCode;

  constructor(code: ServiceErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }

  /** The program has several bundles, each with a copy of this class. */
  static override [Symbol.hasInstance](value: unknown): value is ServiceError {
    return value instanceof Error && value.name === "ServiceError";
  }
}

/** All instances of a service, or one instance. With neither key it is the whole member. */
export interface DrainTarget {
  readonly service?: string | undefined;
  readonly id?: string | undefined;
}

/** A drain to start. */
export interface DrainRequest extends DrainTarget {
  /** Default `maintenance`. */
  readonly reason?: string | undefined;
  /** The drain expires after this many milliseconds. */
  readonly forMs?: number | undefined;
  /** The user requesting the drain. The agent does not verify it. */
  readonly account?: string | undefined;
}

/** An active drain. Times are Unix milliseconds, and only our agent knows them. */
export interface Drain extends DrainTarget {
  readonly reason: string;
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  readonly account?: string | undefined;
}

/**
 * A heartbeat for a `ttl` health check. One of `id` and `check` is enough, unless the instance has
 * several.
 */
export interface Heartbeat {
  /** The instance ID. */
  readonly id?: string | undefined;
  /** The id of the check. */
  readonly check?: string | undefined;
  /** Default `passing`. */
  readonly state?: CheckState | undefined;
  /** Only the first 512 bytes are kept. */
  readonly output?: string | undefined;
}

/** One check of an instance, without its settings, which may hold secrets. Long texts are cut. */
export interface OwnCheck {
  readonly id: string;
  readonly name: string;
  readonly notes: string;
  /** The field that defines the check type, such as `http`. */
  readonly kind: string;
  readonly state: CheckState;
  readonly output: string;
}

/** An instance that the agent checks. */
export interface OwnInstance extends InstanceFields {
  /** The state derived from health checks and flap damping, ignoring drains. */
  readonly state: Exclude<AnnouncedState, "drained">;
  /** Whether the instance was added by `register` rather than by the configuration. */
  readonly isRegistered: boolean;
  /** When flap damping releases the instance if it stays stable, in Unix milliseconds. */
  readonly heldUntilMs?: number | undefined;
  readonly checks: readonly OwnCheck[];
}

/** Options for re-registering instances. */
export interface RegisterOptions {
  /**
   * When re-registering an instance in Consul's format, remove the health checks that the new
   * definition omits. Re-registering in the native format always removes those checks.
   */
  readonly replacesChecks?: boolean | undefined;
  /**
   * Marks a caller that must not learn the secrets in health checks. Such a caller cannot redirect
   * an existing check that may contain a secret to another address or port. Callers that use the
   * services token always have this restriction.
   */
  readonly isLimited?: boolean | undefined;
}

/** The warnings returned by a successful call. */
export interface Warned {
  readonly warnings: readonly string[];
}

/**
 * The service API, available as `agent.services` in process and as `client.services` over RPC. Each
 * call resolves when the agent's own member shows the change, and rejects with a
 * {@link ServiceError}. Beyond 20 registrations and removals a second, the tags follow within 50
 * ms. `list` and `heartbeat` wait for them.
 *
 * Beside HashiCorp's agent only `drain` and `endDrain` work, without `id` and `forMs`.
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
  /** Removes an instance that was registered. `onWarning` gets what other calls return as `warnings`. */
  deregister(id: string, options?: { readonly onWarning?: (text: string) => void }): Promise<void>;
  /**
   * Removes a registered health check. Only custom implementations of this interface may lack this
   * method.
   */
  deregisterCheck?(
    id: string,
    options?: { readonly onWarning?: (text: string) => void },
  ): Promise<void>;
  heartbeat(
    heartbeat: Heartbeat,
    options?: { readonly onWarning?: (text: string) => void },
  ): Promise<void>;
  /** Starts a drain, and resolves once it has been broadcast to the cluster. */
  drain(request?: DrainRequest): Promise<Warned>;
  /** Ends the drain that was started with the same target, if there is one. */
  endDrain(target?: DrainTarget): Promise<Warned & { readonly hasEnded: boolean }>;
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

/** As `services.deregisterCheck`. @throws {ServiceError} `unsupported` if these calls lack it. */
async function deregisterCheck(
  services: ServiceCalls,
  id: string,
  options?: Parameters<ServiceCalls["deregister"]>[1],
): Promise<void> {
  if (services.deregisterCheck !== undefined) return services.deregisterCheck(id, options);
  throw new ServiceError(
    "unsupported",
    "this agent does not support deregistering individual checks",
  );
}

/** Calls that each go through `run`, which may open a connection for them. */
export function forwardedCalls(
  run: <Result>(call: (services: ServiceCalls) => Promise<Result>) => Promise<Result>,
): Required<ServiceCalls> {
  return {
    register: (entries, options) => run((services) => services.register(entries, options)),
    deregisterCheck: (id, options) => run((services) => deregisterCheck(services, id, options)),
    deregister: (id, options) => run((services) => services.deregister(id, options)),
    heartbeat: (heartbeat, options) => run((services) => services.heartbeat(heartbeat, options)),
    drain: (request) => run((services) => services.drain(request)),
    endDrain: (target) => run((services) => services.endDrain(target)),
    list: () => run((services) => services.list()),
  };
}
