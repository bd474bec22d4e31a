/**
 * Does for a catalogue what needs a network or a clock: it fetches documents, makes tries, ends last
 * resorts after their time, and tells the operator. Its owner brings the news of members.
 */
import { TokenBucket } from "@x/swim/core/internal";
import type { Clock } from "@x/swim/node";
import {
  askedHash,
  Catalogue,
  CATALOGUE_INSTANCE_LIMIT,
  type CatalogueView,
  documentAnswer,
  type LastResort,
  lastResortText,
  type MemberNews,
  readDocumentTag,
  type TaggedMember,
} from "@x/services/internal";
import { Alarm } from "./alarm.ts";
import { ConnectionTrier, type TryConnection } from "./connection-trier.ts";
import { DocumentFetcher, type DocumentSource } from "./document-fetcher.ts";

/** How long a reader waits at its start, in milliseconds: with the start itself, less than 10 s. */
export const START_WAIT_MS = 9_000;
/** So many instances take some tens of milliseconds. In between, the process answers. */
const SLICE_SIZE = 4_096;
/** Other members decide how many reasons for a warning there are. */
const WARNINGS_PER_SECOND = 20;

/** What a driver needs. @internal */
export interface CatalogueDriverOptions extends DocumentSource {
  readonly clock: Clock;
  /** `undefined` = failed members get traffic only while the reader sees nobody else. */
  readonly tryConnection: TryConnection | undefined;
  /** Called with texts for the operator. They may have any character. */
  readonly warn: (text: string) => void;
}

/** Which work a driver does for its catalogue. @internal */
export interface DriverDuties {
  /** Otherwise the documents wait, or come with the news. */
  readonly fetches: boolean;
  /** Whether somebody reads the catalogue. Otherwise there are no tries and no warnings. */
  readonly isRead: boolean;
}

/** Gives a catalogue its documents, the results of its tries, and the time. @internal */
export class CatalogueDriver<Member extends TaggedMember> {
  /** For its owner. Change it through `update`, which also sets the timer. */
  readonly core: Catalogue<Member>;
  readonly #options: CatalogueDriverOptions;
  readonly #fetcher: DocumentFetcher<Member>;
  readonly #trier: ConnectionTrier<Member> | undefined;
  readonly #expiry: Alarm;
  readonly #warnings = new TokenBucket(WARNINGS_PER_SECOND);
  readonly #toldLastResorts = new Map<string, LastResort>();
  readonly #watchers = new Set<() => void>();
  readonly #unsubscribe: () => void;
  #duties: DriverDuties;
  #hasToldCutOff = false;
  #hasToldLimit = false;
  #isClosed = false;

  constructor(
    options: CatalogueDriverOptions,
    duties: DriverDuties = { fetches: true, isRead: true },
  ) {
    const { clock, tryConnection } = options;
    const makesTries = tryConnection !== undefined;
    const core = new Catalogue<Member>({
      fetchesDocuments: true,
      makesTries,
      sliceSize: SLICE_SIZE,
    });
    const onProgress = (): void => this.lookAgain();
    const readers = { memberCount: () => core.members().length, random: Math.random };
    this.core = core;
    this.#options = options;
    this.#duties = duties;
    this.#fetcher = new DocumentFetcher(core, {
      ...options,
      ...readers,
      warn: this.#warn,
      onProgress,
    });
    this.#trier =
      tryConnection &&
      new ConnectionTrier(core, { ...readers, clock, tryConnection, onFirstSuccess: onProgress });
    this.#expiry = new Alarm(clock, () => {
      core.handleTimeout(clock.nowMs());
      this.lookAgain();
    });
    this.#unsubscribe = core.subscribe(({ services }) => this.#follow(services));
  }

  get catalogue(): CatalogueView<Member> {
    return this.core;
  }

  /** Whether it has the documents of all living members, and has tried what it lists. */
  get isComplete(): boolean {
    return !this.core.isWaiting && !this.isBusy;
  }

  /** Whether work is under way that ends within seconds, whatever other members do. */
  get isBusy(): boolean {
    return (
      this.core.isBehind ||
      this.#trier?.isWaiting === true ||
      (this.#duties.fetches && this.#fetcher.isAskingOwnAgent)
    );
  }

  setDuties(duties: DriverDuties): void {
    const isNew = duties.fetches !== this.#duties.fetches || duties.isRead !== this.#duties.isRead;
    this.#duties = duties;
    if (isNew) this.#follow(this.core.serviceNames());
  }

  keepMissing(keepsMissing: boolean): void {
    this.core.keepsMissing = keepsMissing;
    if (!this.#isClosed) this.#expiry.set(this.core.nextDeadlineMs());
  }

  update(news: MemberNews<Member>): void {
    this.core.update(news, this.#options.clock.nowMs());
    this.lookAgain();
  }

  /** Calls the listener whenever `isComplete`, `isBusy` or the awaited members may have changed. @returns what ends this. */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => void this.#watchers.delete(listener);
  }

  /**
   * Answers a reader on the own member, which has started too late to ask a member that has failed.
   * For the own member's document it is silent: that answer shows that its checks still run.
   */
  answer(question: Uint8Array, byteLimit: number): Uint8Array | undefined {
    const hash = askedHash(question);
    const own = this.core.member(this.core.self);
    if (hash === readDocumentTag(own?.tags ?? {})?.hash) return undefined;
    const bytes = this.core.documentBytes(hash);
    return documentAnswer(question, { hash, bytes }, byteLimit);
  }

  /** Resolves when it `isComplete`, when it is closed, or after `limitMs`: then with port tags. */
  async whenComplete(limitMs: number): Promise<void> {
    if (await this.until(() => this.isComplete, limitMs)) return;
    for (const { hash, refusal } of this.core.missingDocuments()) {
      this.core.giveUpOn(hash, refusal, this.#options.clock.nowMs());
    }
  }

  /** @returns `true` when the condition holds or the driver is closed, and `false` after `limitMs`. */
  until(holds: () => boolean, limitMs: number): Promise<boolean> {
    if (this.#isClosed || holds()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const end = (isInTime: boolean): void => {
        timer?.cancel();
        unwatch();
        resolve(isInTime);
      };
      const timer =
        limitMs < Infinity ? this.#options.clock.startTimer(() => end(false), limitMs) : undefined;
      const unwatch = this.watch(() => {
        if (this.#isClosed || holds()) end(true);
      });
    });
  }

  /** Sets the timer, and calls those who watch. */
  lookAgain(): void {
    if (this.#isClosed) return;
    this.#expiry.set(this.core.nextDeadlineMs());
    for (const watcher of this.#watchers) watcher();
  }

  close(): void {
    this.#isClosed = true;
    this.#unsubscribe();
    this.#fetcher.close();
    this.#trier?.close();
    this.#expiry.cancel();
    for (const watcher of this.#watchers) watcher();
  }

  #follow(services: Iterable<string>): void {
    if (this.#isClosed) return;
    if (this.#duties.fetches) this.#fetcher.look();
    if (this.#duties.isRead) {
      this.#trier?.look();
      this.#tellOfCutOff();
      this.#tellOfLimit();
      for (const name of services) this.#tellOfLastResort(name);
    }
    this.lookAgain();
  }

  #tellOfLimit(): void {
    const [name] = this.core.leftOut;
    if ((name !== undefined) === this.#hasToldLimit) return;
    this.#hasToldLimit = name !== undefined;
    this.#warn(
      name === undefined
        ? "The catalogue has room for all instances again"
        : `The catalogue has ${CATALOGUE_INSTANCE_LIMIT} instances, as many as it may. It leaves out those of ` +
            `the member ${JSON.stringify(name)}, and of further ones`,
    );
  }

  #tellOfCutOff(): void {
    const isCutOff = this.core.presumedAlive().length > 0;
    if (isCutOff === this.#hasToldCutOff) return;
    this.#hasToldCutOff = isCutOff;
    this.#options.warn(
      isCutOff
        ? "All other members have failed, so this agent may be cut off. Lists that would be empty " +
            "keep the members that were usable when they failed"
        : "Lists no longer keep members that have failed",
    );
  }

  #tellOfLastResort(name: string): void {
    const lastResort = this.core.lastResortOf(name);
    if (lastResort === this.#toldLastResorts.get(name)) return;
    const service = `The service ${JSON.stringify(name)}`;
    if (lastResort === undefined) {
      this.#toldLastResorts.delete(name);
      this.#warn(`${service} no longer uses a last resort`);
    } else {
      this.#toldLastResorts.set(name, lastResort);
      this.#warn(
        `${service} has no usable instance. As a last resort, ${lastResortText(lastResort)}`,
      );
    }
  }

  readonly #warn = (text: string): void => {
    if (this.#warnings.take(this.#options.clock.nowMs())) this.#options.warn(text);
  };
}
