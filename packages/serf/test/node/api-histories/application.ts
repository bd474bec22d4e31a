/** One run of an application that embeds a member. It makes calls, and checks how each one ends. */
import type { AnyEvent, AnyMember, Options } from "../../support/libraries.ts";

/** Where the applications of a history run: on a test network, or in threads on real sockets. */
export interface Platform {
  /** The error code of a call on a closed member. */
  readonly goneCode: string;
  readonly joinUndoesLeave: boolean;
  /** The test network. Without it, a history has no network faults and no failure detection. */
  readonly network?: {
    readonly clock: { nowMs(): number };
    lossRatio: number;
    advance(durationMs: number): Promise<void>;
    crash(name: string): void;
    heal(): void;
    partition(...groups: string[][]): void;
  };
  /** How long after a join or crash a leave may be seen as a failure, or may lose an event. */
  readonly settleMs: { readonly leave: number; readonly event: number };
  /** Starts a member, at the same address as any earlier member of this name. */
  start(name: string, text: string, options: Options): Promise<AnyMember>;
  /** Lets time pass until the condition holds, or else rejects. */
  until(condition: () => boolean): Promise<void>;
}

/** The documented errors of each call on an open member, in either library. */
const ERROR_CODES = {
  join: ["no-seed-answered", "join-failed", "not-alive"],
  leave: ["timed-out"],
  describe: ["timed-out", "broadcast-timeout"],
  announce: [],
  close: [],
} satisfies Record<string, string[]>;

/** What all runs of an application on one host share. */
export interface Host {
  readonly name: string;
  readonly options: Options;
  /** The user events that were delivered, which a snapshot must not deliver again. */
  readonly delivered: Set<string>;
  /** The broken guarantees of the whole history. */
  readonly violations: string[];
}

export class Application {
  readonly #platform: Platform;
  readonly host: Host;
  /** The state of each member according to `onEvent` alone. */
  readonly states = new Map<string, string>();
  /** The members that `onEvent` has reported as failed since they last began to leave. */
  readonly failed = new Set<string>();
  declare member: AnyMember;
  pendingCount = 0;
  /** Whether a leave has resolved, and no join has undone it. */
  hasLeft = false;
  /** Whether a leave has reported events as unsent, or may have but for an abort. */
  hasUnsent = false;
  #joinCount = 0;
  #isClosing = false;
  #isClosed = false;
  /** Whether the member was closed before it had left. Only then can `close` fail a leave. */
  #isCutShort = false;

  private constructor(platform: Platform, host: Host) {
    this.#platform = platform;
    this.host = host;
  }

  static async start(platform: Platform, host: Host, text: string): Promise<Application> {
    const app = new Application(platform, host);
    const onEvent = (event: AnyEvent): void => app.#handleEvent(event);
    app.member = await platform.start(host.name, text, { ...host.options, onEvent });
    return app;
  }

  join(address: string): Promise<boolean> {
    if (this.#platform.joinUndoesLeave && !this.#isClosing) {
      this.#joinCount += 1;
      this.hasLeft = false;
    }
    return this.#call("join", () => this.member.api.join(address));
  }

  async leave(signal?: AbortSignal): Promise<void> {
    const joinCount = this.#joinCount;
    const options = { ...(signal && { signal }), onUnsent: () => (this.hasUnsent = true) };
    const hasResolved = await this.#call("leave", () => this.member.leave(options), signal);
    this.hasUnsent ||= !hasResolved;
    if (hasResolved && joinCount === this.#joinCount) this.hasLeft = true;
  }

  describe(text: string): void {
    void this.#call("describe", () => this.member.describe(text));
  }

  announce(name: string): void {
    void this.#call("announce", async () => this.member.announce?.(name));
  }

  async close(): Promise<void> {
    if (!this.#isClosing) this.#isCutShort = !this.hasLeft;
    this.#isClosing = true;
    await this.#call("close", () => this.member.api.close());
    this.#isClosed = true;
  }

  /** Returns whether the call resolved. An undocumented rejection is a violation. */
  async #call(
    call: keyof typeof ERROR_CODES,
    run: () => Promise<unknown>,
    signal?: AbortSignal,
  ): Promise<boolean> {
    this.pendingCount += 1;
    try {
      await run();
      return true;
    } catch (error) {
      const codes: string[] = [...ERROR_CODES[call]];
      const mayBeGone = call === "leave" ? this.#isCutShort : this.#isClosing && call !== "close";
      if (mayBeGone) codes.push(this.#platform.goneCode);
      const isAborted = signal?.aborted === true && error === signal.reason;
      if (!isAborted && !codes.includes((error as { code: string }).code))
        this.#report(`${call} rejected with ${String(error)}`);
      return false;
    } finally {
      this.pendingCount -= 1;
    }
  }

  #handleEvent(event: AnyEvent): void {
    if (this.#isClosed) this.#report(`received ${event.kind} after close`);
    if ("member" in event) this.#noteState(event.member.name, event.member.state);
    if ("members" in event)
      for (const { name, status } of event.members) this.#noteState(name, status);
    if (event.kind !== "user") return;
    if (this.host.delivered.has(event.name)) this.#report(`received ${event.name} twice`);
    this.host.delivered.add(event.name);
  }

  #noteState(name: string, state: string): void {
    this.states.set(name, state);
    if (state === "failed" || state === "dead") this.failed.add(name);
  }

  #report(text: string): void {
    this.host.violations.push(`${this.host.name}: ${text}`);
  }
}
