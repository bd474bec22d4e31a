/** What goes into a catalogue, and what its readers see of it. */
import type { Instance, TaggedMember } from "../instance/instance.ts";
import type { MissingDocument } from "./document-cache.ts";
import type { Memories } from "./member-serialisation.ts";
import type { CatalogueService } from "./instance-selection.ts";

/** What one call has changed. */
export interface CatalogueChange {
  /**
   * The lower-case names of the changed services. A service counts as changed when any of its
   * members' records or its last resort changes.
   */
  readonly services: ReadonlySet<string>;
  /** The names of the members that were added or removed, or whose record or instances changed. */
  readonly members: ReadonlySet<string>;
}

/** A read-only view of the catalogue. Lists are the same objects until they change. */
export interface CatalogueView<Member extends TaggedMember = TaggedMember> {
  /** The name of the consumer's local member, or an empty string if there is none. */
  readonly self: string;
  /** Grows with every change. */
  readonly revision: number;
  /**
   * Whether every other member is gone or suspected, which suggests that the consumer is
   * partitioned.
   */
  readonly isAlone: boolean;
  /** The live members that the local agent suspects. Their instances are deprioritised. */
  readonly suspects: ReadonlySet<string>;
  /**
   * The members that the agent knew before it restarted and has not seen since. They are treated as
   * failed.
   */
  readonly missing?: ReadonlySet<string> | undefined;
  /** @deprecated Use `missing`. */
  readonly absent?: ReadonlySet<string> | undefined;
  /**
   * Missing members loaded from files written under another node name, for example in a machine
   * image. They are not included in `missing`.
   */
  readonly inherited?: ReadonlySet<string> | undefined;
  /**
   * Looks up a service by its case-insensitive name.
   * @returns `undefined` if no member has an instance of it.
   */
  service(name: string): CatalogueService<Member> | undefined;
  /** Sorted by name. */
  services(): readonly CatalogueService<Member>[];
  /** The lower-case service names, in no particular order. This is cheaper than `services`. */
  serviceNames(): Iterable<string>;
  member(name: string): Member | undefined;
  /** In any status, sorted by name. */
  members(): readonly Member[];
  /** Sorted by service, then by id. */
  instancesOn(member: string): readonly Instance<Member>[];
  /** While `isAlone`: the members that failed or went missing in the last hour, by name. They may well be alive. */
  presumedAlive(): readonly Member[];
  /**
   * Service documents that are announced but unavailable. Their members keep their previous
   * instances, and after a delay their port tags apply.
   */
  missingDocuments(): Iterable<MissingDocument>;
  /** Calls the listener after each change. @returns a function that ends this. */
  subscribe(listener: (change: CatalogueChange) => void): () => void;
}

/** What a reader's agent knows of members. What is left out stays as it was. */
export interface MemberNews<Member extends TaggedMember = TaggedMember> {
  /** The name of the agent's own member. */
  readonly self?: string | undefined;
  /** Members that may be new or changed. */
  readonly members?: Iterable<Member> | undefined;
  /** Whether `members` and `listed` have them all, so that the others are gone, or missing after a restart. */
  readonly isComplete?: boolean | undefined;
  /** The names of members that have come in earlier calls. */
  readonly listed?: Iterable<string> | undefined;
  /** What another catalogue knows. It replaces what this one knows of the same members. */
  readonly memories?: Memories<Member> | undefined;
  /** How long a member stays missing: `reconnect_timeout`. Default: 24 hours. */
  readonly absentMs?: number | undefined;
  /** The names of members that the agent has forgotten, or that are known to have left. */
  readonly removed?: Iterable<string> | undefined;
  /** The names of all members that it suspects. */
  readonly suspects?: Iterable<string> | undefined;
}
