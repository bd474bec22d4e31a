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
  /** The agent is HashiCorp's, or an earlier release. */
  | "unsupported";

/** A call has changed nothing. The message is for the operator, and may have several lines. */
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
  /** It ends by itself after this time. */
  readonly forMs?: number | undefined;
  /** Who asks for it. The agent takes the caller's word. */
  readonly account?: string | undefined;
}

/** A drain that lasts. Times are Unix milliseconds, and only our agent knows them. */
export interface Drain extends DrainTarget {
  readonly reason: string;
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  readonly account?: string | undefined;
}

/** A report to a `ttl` check. One of `id` and `check` is enough, unless the instance has several. */
export interface Heartbeat {
  /** Of the instance. */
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
  /** The key that declares it, such as `http`. */
  readonly kind: string;
  readonly state: CheckState;
  readonly output: string;
}

/** An instance that the agent checks. */
export interface OwnInstance extends InstanceFields {
  /** What its checks and a hold make of it, whether it is drained or not. */
  readonly state: Exclude<AnnouncedState, "drained">;
  /** It comes from `register`, and not from the configuration. */
  readonly isRegistered: boolean;
  /** When its hold for flapping ends if it stays stable, in Unix milliseconds. */
  readonly heldUntilMs?: number | undefined;
  readonly checks: readonly OwnCheck[];
}

/** How instances are registered again. */
export interface RegisterOptions {
  /** An instance in Consul's form loses the checks that it does not name, as one in ours does. */
  readonly replacesChecks?: boolean | undefined;
  /**
   * The caller may not know the secrets of checks, so it may not take a kept check that can hold one
   * to another address or port. Always so with the token for services.
   */
  readonly isLimited?: boolean | undefined;
}

/** What the operator should know of a call that has worked. */
export interface Warned {
  readonly warnings: readonly string[];
}

/**
 * `agent.services` in the agent's process, and `client.services` over RPC. Each call resolves when the
 * agent's own member shows the change, and rejects with a {@link ServiceError}. Beyond 20 registrations
 * and removals a second, the tags follow within 50 ms. `list` and `heartbeat` wait for them.
 *
 * Beside HashiCorp's agent only `drain` and `endDrain` work, without `id` and `forMs`.
 */
export interface ServiceCalls {
  /** Adds instances and checks, or replaces those with the same ids: all or none. Scripts are refused. */
  register(
    entries: readonly ServiceInput[],
    options?: RegisterOptions,
  ): Promise<Warned & { readonly ids: readonly string[] }>;
  /** Removes an instance that was registered. `onWarning` gets what other calls return as `warnings`. */
  deregister(id: string, options?: { readonly onWarning?: (text: string) => void }): Promise<void>;
  /** Removes a check that was registered. Only calls that a program has made itself may lack this. */
  deregisterCheck?(
    id: string,
    options?: { readonly onWarning?: (text: string) => void },
  ): Promise<void>;
  heartbeat(
    heartbeat: Heartbeat,
    options?: { readonly onWarning?: (text: string) => void },
  ): Promise<void>;
  /** Resolves when the cluster has been told. */
  drain(request?: DrainRequest): Promise<Warned>;
  /** Ends the drain that was started with the same target, if there is one. */
  endDrain(target?: DrainTarget): Promise<Warned & { readonly hasEnded: boolean }>;
  list(): Promise<{
    readonly instances: readonly OwnInstance[];
    readonly drains: readonly Drain[];
    /** The checks of the member itself, which count for all its instances. Absent if it has none. */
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
