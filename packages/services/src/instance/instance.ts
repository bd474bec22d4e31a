/** What an instance of a service is: the fields that its member declares, and what readers add. */
import { joinHostPort } from "@x/swim/address/internal";
import { type CheckState, drainReason, drainTagOf, type Tags } from "./service-tags.ts";

/** A member record from the library, the RPC client or the HTTP API. */
export interface TaggedMember {
  readonly name: string;
  readonly status: string;
  readonly tags: Tags;
}

/** Every state that an instance can show, from the best to the worst. */
export const INSTANCE_STATES = [
  "passing",
  "warning",
  "critical",
  "draining",
  "failed",
  "left",
] as const;

/**
 * An instance's state, in order of precedence: `failed` or `left`, then `draining`, then its health
 * check state.
 */
export type InstanceState = (typeof INSTANCE_STATES)[number];

/**
 * What a member can say of an instance, from the most traffic to the least. `held`: it is held for
 * flapping, and its last check passed. `drained`: this instance alone is drained, not its name.
 */
export const ANNOUNCED_STATES = [
  "passing",
  "warning",
  "held",
  "critical",
  "standby",
  "drained",
] as const;

/** The state that a member announces for an instance. */
export type AnnouncedState = (typeof ANNOUNCED_STATES)[number];

/**
 * The fields that a member declares for an instance, excluding health checks. `instanceFields`
 * makes one.
 */
export interface InstanceFields {
  /** The service name, which is case-insensitive. */
  readonly service: string;
  /** Unique on its member. */
  readonly id: string;
  /** An IP address or a host name; `undefined` = the address of the member. */
  readonly ownAddress: string | undefined;
  readonly port: number | undefined;
  readonly serviceTags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  /** Additional named addresses for Consul API clients. Absent if there are none. */
  readonly taggedAddresses?:
    | Readonly<Record<string, { readonly address: string; readonly port: number }>>
    | undefined;
  /** 1 to 65,535. */
  readonly weight: number;
  /** Consul's `Weights.Warning`, which only its API shows. Absent if it is the same as `weight`. */
  readonly warningWeight?: number | undefined;
  /** Consul's `EnableTagOverride`, which only its API shows. Absent unless it is set. */
  readonly enablesTagOverride?: boolean | undefined;
  /**
   * Fail open: route traffic to this instance even when it is critical, if the service has no
   * better instance.
   */
  readonly failOpen: boolean;
}

/** An instance as its member announces it. */
export interface AnnouncedInstance {
  readonly fields: InstanceFields;
  readonly state: AnnouncedState;
  /** For the state `drained`. */
  readonly drainReason?: string | undefined;
}

/** The fields of an {@link Instance} that derive from its member's record and port tags. */
export interface ServiceInstance<Member extends TaggedMember = TaggedMember> {
  readonly service: string;
  readonly member: Member;
  /** `undefined` for an instance without a port. */
  readonly port: number | undefined;
  readonly state: InstanceState;
  /** The latest health check result, even if `state` differs. */
  readonly check: CheckState;
  /** Whether it may get new traffic: `state` is `passing` or `warning`. */
  readonly isUsable: boolean;
  /** `undefined` if it is not drained. It may be empty. */
  readonly drainReason: string | undefined;
}

/** A service instance, as seen by consumers. */
export interface Instance<Member extends TaggedMember = TaggedMember>
  extends ServiceInstance<Member>, InstanceFields {
  /** Where to connect: its own address, or else its member's. IPv6 has no brackets. */
  readonly host: string;
  /** Why `check` is `critical` although the service may work. */
  readonly withheld: "held" | "standby" | undefined;
  /** Like `drainReason`, but ignores a drain of the whole member. */
  readonly ownDrainReason: string | undefined;
  /**
   * Why a usable instance is deprioritised, receiving traffic only if the service has no other
   * instance. `suspected` means that its member is not responding. `outdated` means that its member
   * announced a change but has not sent the service document. More values may be added.
   */
  readonly doubt?: "suspected" | "outdated" | undefined;
}

/** Joins what a member announces with the member's status and drains. */
export function instanceOn<Member extends TaggedMember>(
  member: Member,
  announced: AnnouncedInstance,
): Instance<Member> {
  const { fields, state: said } = announced;
  const withheld = said === "held" || said === "standby" ? said : undefined;
  const check = toCheckState(said);
  const ownDrainReason =
    said === "drained" ? (announced.drainReason ?? "") : drainTagOf(member.tags, fields.service);
  const reason = ownDrainReason ?? drainReason(member.tags);
  const state = absenceOf(member) ?? (reason === undefined ? check : "draining");
  const isUsable = isUsableState(state);
  const host = fields.ownAddress ?? memberHost(member);
  // Copying into a literal takes a tenth of the time of spreading, and a catalogue makes very many.
  const { service, id, ownAddress, port, serviceTags, meta, weight, failOpen } = fields;
  return {
    service,
    id,
    ownAddress,
    port,
    serviceTags,
    meta,
    taggedAddresses: fields.taggedAddresses,
    weight,
    warningWeight: fields.warningWeight,
    enablesTagOverride: fields.enablesTagOverride,
    failOpen,
    drainReason: reason,
    ownDrainReason,
    member,
    host,
    state,
    check,
    withheld,
    isUsable,
  } satisfies Instance<Member> & Record<keyof InstanceFields, unknown>;
}

/** Whether an instance in this state may get new traffic. */
export function isUsableState(state: AnnouncedState | InstanceState | undefined): boolean {
  return state === "passing" || state === "warning";
}

/**
 * Returns the state to display, which is `state` unless the instance is `critical` because it is
 * `held` or on `standby`.
 */
export function shownState({
  state,
  withheld,
}: Pick<Instance, "state"> & Partial<Pick<Instance, "withheld">>):
  | InstanceState
  | "held"
  | "standby" {
  return state === "critical" ? (withheld ?? state) : state;
}

/**
 * Formats an instance's address as `host:port` (IPv6 in brackets), or as just the host if it has no
 * port.
 */
export function instanceAddress({ host, port }: Pick<Instance, "host" | "port">): string {
  return port === undefined ? host : joinHostPort(host, port);
}

/** The IP address in a record of the library or of the RPC client; empty if it has none. */
export function memberHost(
  member: TaggedMember & {
    readonly address?: string;
    readonly endpoint?: { readonly address: string };
  },
): string {
  return member.address ?? member.endpoint?.address ?? "";
}

/** The port at which the member of such a record gossips. */
export function memberPort(
  member: TaggedMember & { readonly port?: number; readonly endpoint?: { readonly port: number } },
): number | undefined {
  return member.port ?? member.endpoint?.port;
}

/** The state for readers who know only those of a check. */
export function toCheckState(state: AnnouncedState): CheckState {
  if (state === "held" || state === "standby") return "critical";
  // The check of a drained instance is not announced.
  return state === "drained" ? "passing" : state;
}

function absenceOf({ status }: TaggedMember): "failed" | "left" | undefined {
  if (status === "alive") return undefined;
  return status === "leaving" || status === "left" ? "left" : "failed";
}

/** The instance count shown to people. It excludes members that have left, which stay listed for a day. */
export function currentInstanceCount(instances: readonly { readonly state: string }[]): number {
  return instances.filter(({ state }) => state !== "left").length;
}
