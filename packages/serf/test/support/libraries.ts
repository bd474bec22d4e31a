/** Adapts SWIM and Serf members to one interface, for tests of the promises that both make. */
import type { SwimOptionsInput } from "@x/swim";
import type { SerfEvent } from "@x/serf";
import { type RunningSerf, startSerf, type StartSerfOptions } from "@x/serf/node";
import { createTestNetwork as createSerfNetwork } from "@x/serf/testing";
import { startSerfThread } from "@x/serf/thread";
import type { SwimEvent } from "@x/swim";
import { type Overflow, startSwim, type StartSwimOptions } from "@x/swim/node";
import { createTestNetwork as createSwimNetwork } from "@x/swim/testing";
import { startSwimThread, type ThreadSwim } from "@x/swim/thread";

export type AnyEvent = SwimEvent | SerfEvent | Overflow;

/** Startup options. They are untyped, because the tests also pass what only JavaScript can. */
export type Options = Readonly<Record<string, unknown>>;

/** The calls that both libraries have under the same name. */
interface SharedCalls {
  readonly localMember: { readonly endpoint: SwimOptionsInput["advertiseEndpoint"] };
  join(addresses: string | readonly string[]): Promise<number>;
  leave(options?: { readonly signal?: AbortSignal }): Promise<void>;
  close(): Promise<void>;
  events(): AsyncIterable<AnyEvent>;
}

/** A member of either library. */
export interface AnyMember extends AsyncDisposable {
  readonly api: SharedCalls;
  readonly address: string;
  /** Calls `leave`. Only Serf has an `onUnsent` option. */
  leave(options: { readonly signal?: AbortSignal; readonly onUnsent: () => void }): Promise<void>;
  /** Returns a member's state (SWIM) or status (Serf). */
  stateOf(name: string): string | undefined;
  /** Returns the text that a member has passed to `describe` or `optionsFor`. */
  textOf(name: string): string | undefined;
  /** Sets the metadata (SWIM) or a tag (Serf). */
  describe(text: string): Promise<void>;
  /** Broadcasts a user event. Only Serf has them. */
  announce?(name: string): void;
  /** Makes the member receive an event with this payload, of at most 90 KiB. */
  receive(payload: Uint8Array): Promise<unknown>;
}

interface Library {
  readonly title: string;
  /** The code of the error for a call that a member can no longer complete. */
  readonly goneCode: string;
  /** Whether a member that has left returns by joining. Otherwise, the join is rejected. */
  readonly joinUndoesLeave: boolean;
  /** Returns the startup options that set these protocol options and this metadata. */
  readonly optionsFor: (protocol: Options, text?: string) => Options;
  /** Starts a member on real sockets. */
  readonly start: (options: Options) => Promise<AnyMember>;
}

const bind = "127.0.0.1:0";

function sharedParts(api: SharedCalls): Pick<AnyMember, "api" | "address" | keyof AsyncDisposable> {
  const { address, port } = api.localMember.endpoint;
  return { api, address: `${address}:${port}`, [Symbol.asyncDispose]: () => api.close() };
}

function swimMember(swim: ThreadSwim): AnyMember {
  return {
    ...sharedParts(swim),
    leave: ({ signal }) => swim.leave(signal && { signal }),
    stateOf: (name) => swim.member(name)?.state,
    textOf: (name) => swim.member(name) && new TextDecoder().decode(swim.member(name)?.meta),
    describe: (text) => swim.updateMeta(text),
    receive: (payload) => swim.sendReliable(swim.localMember, payload),
  };
}

function serfMember(serf: RunningSerf): AnyMember {
  return {
    ...sharedParts(serf),
    leave: (options) => serf.leave(options),
    stateOf: (name) => serf.member(name)?.status,
    textOf: (name) => serf.member(name)?.tags["text"],
    announce: (name) => serf.userEvent(name),
    describe: (text) => serf.setTags({ text }),
    receive: async (payload) =>
      serf.query("data", payload, { filterNodes: [serf.localMember.name], timeoutMs: 60_000 }),
  };
}

const swimParts = {
  goneCode: "shut-down",
  joinUndoesLeave: true,
  optionsFor: (protocol: Options, meta = "") => ({ ...protocol, meta }),
};
const serfParts = {
  goneCode: "not-alive",
  joinUndoesLeave: false,
  optionsFor: (swim: Options, text = "") => ({ swim, tags: { text } }),
};

/** Both libraries, in process and in a worker thread. The threads need a build. */
export const libraries: readonly Library[] = [
  ...[startSwim, startSwimThread].map((start) => ({
    ...swimParts,
    title: start.name,
    start: async (options: Options) => swimMember(await start({ bind, ...options })),
  })),
  ...[startSerf, startSerfThread].map((start) => ({
    ...serfParts,
    title: start.name,
    start: async (options: Options) => serfMember(await start({ bind, ...options })),
  })),
];

/** Both libraries on a test network, which a worker thread cannot use. */
export const simulatedLibraries = [
  {
    ...swimParts,
    title: "SWIM",
    createNetwork: (latencyMs: number, seed = 1) => {
      const network = createSwimNetwork({ latencyMs, seed });
      const start = async (name: string, options: StartSwimOptions = {}): Promise<AnyMember> =>
        swimMember(await network.start({ ...options, name }));
      return { network, start };
    },
  },
  {
    ...serfParts,
    title: "Serf",
    createNetwork: (latencyMs: number, seed = 1) => {
      const network = createSerfNetwork({ latencyMs, seed });
      const start = async (name: string, options: StartSerfOptions = {}): Promise<AnyMember> =>
        serfMember(await network.start({ ...options, name }));
      return { network, start };
    },
  },
] as const;
