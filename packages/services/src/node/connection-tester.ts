/** Makes the TCP connections that show whether the instances of failed members still work. */
import { connect } from "node:net";
import { withoutZone } from "@x/swim/address/internal";
import { clusterJitterMs } from "@x/swim/core/internal";
import type { Clock } from "@x/swim/node";
import {
  type Catalogue,
  type Instance,
  isLocalOrLinkLocal,
  type TaggedMember,
} from "../internal.ts";
import { DeadlineTimer } from "./deadline-timer.ts";

/** Long enough for the system to repeat one lost packet, which it does after a second. */
const CONNECT_TIMEOUT_MS = 1_500;
/** The pause between tries in the first minute, in milliseconds. Later it is a minute. */
const INITIAL_INTERVAL_MS = 10_000;
const MINUTE_MS = 60_000;

/** Opens a connection, and closes it. @returns whether it was accepted. */
export type TryConnection = (host: string, port: number, signal: AbortSignal) => Promise<boolean>;

/** A {@link TryConnection} with a real socket. It refuses a name that leads to this machine or its link. */
export function tryTcp(host: string, port: number, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS });
    // This comes before the connection is made.
    socket.on("lookup", (_, address: string | undefined) => {
      if (address !== undefined && isLocalOrLinkLocal(withoutZone(address))) fail();
    });
    const end = (isAccepted: boolean): void => {
      signal.removeEventListener("abort", fail);
      socket.destroy();
      resolve(isAccepted);
    };
    const fail = (): void => end(false);
    signal.addEventListener("abort", fail);
    socket.on("connect", () => end(true));
    socket.on("timeout", fail).on("error", fail);
  });
}

/** What the trier needs. */
export interface ConnectionTesterOptions {
  readonly clock: Clock;
  /** How many members there are. Each may try the same instance. */
  readonly memberCount: () => number;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  readonly tryConnection: TryConnection;
  /** Called when the first try of an instance has succeeded. A failure changes the catalogue. */
  readonly onFirstSuccess: () => void;
}

/** Tries the instances that a catalogue asks for, and tells it the results. */
export class ConnectionTester<Member extends TaggedMember> {
  readonly #catalogue: Catalogue<Member>;
  readonly #options: ConnectionTesterOptions;
  readonly #running = new Map<Instance<Member>, AbortController>();
  readonly #awaitingFirstResult = new Set<Instance<Member>>();

  constructor(catalogue: Catalogue<Member>, options: ConnectionTesterOptions) {
    this.#catalogue = catalogue;
    this.#options = options;
  }

  /** Whether an instance is listed whose first try has not ended. */
  get isWaiting(): boolean {
    return this.#awaitingFirstResult.size > 0;
  }

  /** Starts and ends tries. Call it after each change of the catalogue. */
  reconcile(): void {
    const wanted = new Set(this.#catalogue.wantedTries());
    for (const instance of this.#running.keys()) if (!wanted.has(instance)) this.#stop(instance);
    for (const instance of wanted) if (!this.#running.has(instance)) this.#start(instance);
  }

  close(): void {
    for (const instance of this.#running.keys()) this.#stop(instance);
  }

  #start(instance: Instance<Member>): void {
    const { clock, memberCount, random, tryConnection, onFirstSuccess } = this.#options;
    const stop = new AbortController();
    const startMs = clock.nowMs();
    const tryOnce = async (): Promise<void> => {
      const triedMs = clock.nowMs();
      const isAccepted = await tryConnection(instance.host, instance.port ?? 0, stop.signal);
      if (stop.signal.aborted) return;
      if (!isAccepted) return this.#catalogue.noteFailedTry(instance);
      alarm.set(triedMs + (triedMs - startMs < MINUTE_MS ? INITIAL_INTERVAL_MS : MINUTE_MS));
      if (this.#awaitingFirstResult.delete(instance)) onFirstSuccess();
    };
    const alarm = new DeadlineTimer(clock, () => void tryOnce());
    stop.signal.addEventListener("abort", () => alarm.cancel());
    this.#running.set(instance, stop);
    this.#awaitingFirstResult.add(instance);
    // All readers see the failure together. Later tries keep the distance that the first ones get here.
    const waitMs = clusterJitterMs(memberCount(), random);
    if (waitMs > 0) alarm.set(startMs + waitMs);
    else void tryOnce();
  }

  #stop(instance: Instance<Member>): void {
    this.#running.get(instance)?.abort();
    this.#running.delete(instance);
    this.#awaitingFirstResult.delete(instance);
  }
}
