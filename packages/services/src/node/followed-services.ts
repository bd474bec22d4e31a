/** A catalogue that is kept current, as programs get it from `followServices`. */
import type {
  CatalogueChange,
  CatalogueView,
  Instance,
  ListState,
  TaggedMember,
} from "../internal.ts";

/** Startup options and the warning callback for `followServices`. */
export interface FollowServicesOptions {
  /**
   * How many milliseconds to wait at startup for the service documents of live members. Default
   * 9,000.
   */
  readonly waitMs?: number | undefined;
  /**
   * If all instances of a service are on failed members, test TCP connections to those instances
   * and route traffic to the instances that accept a connection. Default `true`, except on a test
   * network.
   */
  readonly makesTries?: boolean | undefined;
  /**
   * Called when a service document cannot be fetched, a last-resort fallback starts or ends, or the
   * agent is unreachable.
   */
  readonly onWarning?: ((text: string) => void) | undefined;
}

/** The catalogue of a cluster, kept current until `close`. */
export interface FollowedServices<Member extends TaggedMember = TaggedMember>
  extends CatalogueView<Member>, AsyncDisposable {
  /**
   * Yields subsequent changes until `close`. Changes that arrive while the consumer is busy are
   * merged, so none is lost and no backlog builds up.
   */
  changes(): AsyncIterable<CatalogueChange>;
  /** The instances of a service that get traffic, by estimated round-trip time; unknown times last. */
  nearest(service: string): Promise<readonly Instance<Member>[]>;
  /**
   * Whether the list is complete, remembered or unknown. Any entry may be missing from an unknown
   * list.
   */
  readonly state?: ListState | undefined;
  /** Explains why the list is incomplete and how to fix that. Empty if the list is complete. */
  readonly incomplete: string;
  /** Stops watching. The underlying member or client stays open. */
  close(): Promise<void>;
}

/** Where a followed catalogue gets what it does not know itself. @internal */
export interface FollowedSource {
  /** The round-trip times from the own member to these, in milliseconds. */
  rtts(members: readonly string[]): Promise<readonly (number | undefined)[]>;
  close(): Promise<void>;
  /** The reader of the catalogue. */
  readonly list?: { readonly state: ListState; readonly explanation: string };
  /** Stands in for its `explanation`. */
  readonly incomplete?: string | undefined;
}

/** @internal */
export function followedServices<Member extends TaggedMember>(
  catalogue: CatalogueView<Member>,
  source: FollowedSource,
): FollowedServices<Member> {
  const closing = new AbortController();
  const close = async (): Promise<void> => {
    closing.abort();
    await source.close();
  };
  return {
    get self() {
      return catalogue.self;
    },
    get revision() {
      return catalogue.revision;
    },
    get isAlone() {
      return catalogue.isAlone;
    },
    get suspects() {
      return catalogue.suspects;
    },
    get missing() {
      return catalogue.missing;
    },
    // oxlint-disable-next-line typescript/no-deprecated -- The released name gives the same list.
    get absent() {
      return catalogue.missing;
    },
    get inherited() {
      return catalogue.inherited;
    },
    get state() {
      return source.list?.state;
    },
    get incomplete() {
      return source.list?.explanation ?? source.incomplete ?? "";
    },
    service: (name) => catalogue.service(name),
    services: () => catalogue.services(),
    serviceNames: () => catalogue.serviceNames(),
    member: (name) => catalogue.member(name),
    members: () => catalogue.members(),
    instancesOn: (member) => catalogue.instancesOn(member),
    presumedAlive: () => catalogue.presumedAlive(),
    missingDocuments: () => catalogue.missingDocuments(),
    subscribe: (listener) => catalogue.subscribe(listener),
    changes: () => changesOf(catalogue, closing.signal),
    async nearest(service) {
      const serving = catalogue.service(service)?.serving ?? [];
      const rtts = await source.rtts(serving.map(({ member }) => member.name));
      return serving
        .map((instance, index) => ({ instance, rttMs: rtts[index] ?? Number.MAX_VALUE }))
        .sort((left, right) => left.rttMs - right.rttMs)
        .map(({ instance }) => instance);
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

function changesOf(catalogue: CatalogueView, closing: AbortSignal): AsyncIterable<CatalogueChange> {
  let joined: { services: Set<string>; members: Set<string> } | undefined;
  let wake = (): void => {};
  const onClose = (): void => wake();
  closing.addEventListener("abort", onClose);
  const unsubscribe = catalogue.subscribe(({ services, members }) => {
    joined ??= { services: new Set(), members: new Set() };
    for (const name of services) joined.services.add(name);
    for (const name of members) joined.members.add(name);
    wake();
  });
  return (async function* () {
    try {
      while (!closing.aborted) {
        const change = joined;
        joined = undefined;
        if (change !== undefined) yield change;
        else await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      unsubscribe();
      closing.removeEventListener("abort", onClose);
    }
  })();
}
