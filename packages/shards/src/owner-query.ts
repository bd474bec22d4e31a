/**
 * A query that goes to the owner of a key.
 *
 * Members hear of a change at different times, so the one that is asked checks that it owns the key. If it
 * has just lost the key, the asker is behind, and is told the new owner. Otherwise the asker is probably
 * ahead, and the member waits a moment for the same news.
 *
 * On the wire it is a typed query: `[key, question]`, answered with `{ value }` or `{ owner }`.
 */
import {
  type AskingSerf,
  type DefinedQuery,
  defineQuery,
  type Parse,
  type ReceiveOptions,
  SerfError,
} from "@x/serf/typed";
import type { RunningSerf } from "@x/serf/node";
import { argumentKinds, checkArgument, checkOptions, shownValue } from "@x/swim/core/internal";
import type { Clock } from "@x/swim/node";
import type { Ownership } from "./ownership.ts";

/** Validators for received values, as in `defineQuery`. */
export interface OwnerQueryOptions<Question, Answer> {
  readonly parseQuestion?: Parse<Question>;
  readonly parseAnswer?: Parse<Answer>;
}

/** Options of one call. */
export interface AskOwnerOptions {
  /**
   * The timeout for the whole call in milliseconds. Default 20,000. The default leaves enough time
   * to detect a failed owner and fail over. If the owner was only paused and resumes just as it is
   * declared failed, it also has time to catch up.
   */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** What a query needs of the shards and their member. */
export interface QueriedShards {
  readonly name: string;
  readonly serf: AskingSerf & Pick<RunningSerf, "events">;
  readonly clock: Clock;
  /** How much later than another member this one may learn of a change. */
  readonly lagMs: number;
  ownership(): Ownership;
  /** The owners before the last change, if that was less than `lagMs` ago. */
  recentOwnership(): Ownership | undefined;
  /** Whether nobody owns anything only because this member was paused. */
  isCatchingUp(): boolean;
  /** Resolves when the condition holds, the time is over, the signal aborts, or the shards are closed. */
  until(condition: () => boolean, limitMs: number, signal?: AbortSignal): Promise<void>;
}

type Reply<Answer> = { readonly value: Answer } | { readonly owner: string | null };

const DEFAULT_TIMEOUT_MS = 20_000;
/** The pause before a member is asked again that still names a failed owner. */
const RETRY_DELAY_MS = 100;
/** If this many owners of a key fail at once, a call waits until the shards have heard of it. */
const SUCCESSOR_LIMIT = 8;
/** How long a call waits for a member that was paused, in multiples of `lagMs`. That needs about two. */
const CATCH_UP_LAGS = 4;

const { callback, number, signal: signalKind, text } = argumentKinds;

/**
 * A query that is routed to the owner of a key, and that this member can answer for its own keys.
 * `shards.query(name)` makes one.
 */
export class OwnerQuery<Question, Answer> {
  readonly #shards: QueriedShards;
  readonly #query: DefinedQuery<readonly [string, Question], Reply<Answer>>;

  /** @internal */
  constructor(shards: QueriedShards, name: string, options: OwnerQueryOptions<Question, Answer>) {
    checkOptions("query", options, { parseQuestion: callback, parseAnswer: callback });
    const { parseQuestion = trusted<Question>, parseAnswer = trusted<Answer> } = options;
    this.#shards = shards;
    this.#query = defineQuery(name, {
      parseQuestion: (value) => parseRequest(value, parseQuestion),
      parseAnswer: (value) => parseReply(value, parseAnswer),
    });
  }

  /**
   * Starts handling requests for the keys that this member owns. Call it before the member can own
   * any key.
   *
   * @returns as `answer` of a typed query.
   */
  async answer(
    respond: (key: string, question: Question) => Answer | Promise<Answer>,
    options?: ReceiveOptions,
  ): Promise<void> {
    checkArgument("respond", respond, callback);
    const shards = this.#shards;
    const reply = async ([key, question]: readonly [string, Question]): Promise<Reply<Answer>> => {
      const isMine = (): boolean => shards.ownership().owner(key) === shards.name;
      if (shards.isCatchingUp())
        await shards.until(() => !shards.isCatchingUp(), CATCH_UP_LAGS * shards.lagMs);
      if (!isMine() && shards.recentOwnership()?.owner(key) !== shards.name) {
        await shards.until(isMine, shards.lagMs);
      }
      if (!isMine()) return { owner: shards.ownership().owner(key) ?? null };
      return { value: (await respond(key, question)) ?? (null as Answer) };
    };
    await this.#query.answer(shards.serf, reply, options);
  }

  /**
   * Sends a request to the key's owner, bypassing the network if that is the local member. It waits
   * while the key has no owner, and follows one ownership change. If the owner fails or leaves
   * before responding, the request fails over to the next owner, so the handler may run twice.
   *
   * @throws {SerfError} `no-owner`, or as `askMember` of a typed query.
   */
  async ask(key: string, question: Question, options: AskOwnerOptions = {}): Promise<Answer> {
    checkArgument("key", key, text);
    checkOptions("ask", options, { timeoutMs: number, signal: signalKind });
    const { clock, serf } = this.#shards;
    const endMs = clock.nowMs() + (options.timeoutMs || DEFAULT_TIMEOUT_MS);
    const leftMs = (): number => Math.max(1, endMs - clock.nowMs());
    let owner = this.#shards.ownership().owner(key);
    let wasRedirected = false;
    for (;;) {
      owner ??= await this.#waitForLiveOwner(key, leftMs(), options.signal);
      let reply: Reply<Answer>;
      try {
        const asking = { ...options, timeoutMs: leftMs() };
        reply = await this.#query.askMember(serf, owner, [key, question], asking);
      } catch (error) {
        if (!isGone(error) || clock.nowMs() >= endMs) throw error;
        // The call begins anew with the next owner, whose key may move as well.
        [owner, wasRedirected] = [undefined, false];
        continue;
      }
      if ("value" in reply) return reply.value;
      // The one that was asked may learn of a failure seconds later than this member.
      const isBehind = reply.owner !== null && this.#hasFailed(reply.owner);
      if (isBehind && leftMs() > 2 * this.#shards.lagMs) {
        await this.#shards.until(() => false, RETRY_DELAY_MS, options.signal);
        owner = undefined;
        continue;
      }
      if (wasRedirected || reply.owner === null) {
        throw new SerfError(
          "no-owner",
          `${shownValue(owner)} does not own ${shownValue(key)}: membership has not converged yet, so retry later`,
        );
      }
      wasRedirected = true;
      owner = this.#isAlive(reply.owner) ? reply.owner : undefined;
    }
  }

  /** The shards learn of a failure a little later than their member does, so this asks the member too. */
  async #waitForLiveOwner(key: string, limitMs: number, signal?: AbortSignal): Promise<string> {
    const find = (): string | undefined =>
      this.#shards
        .ownership()
        .owners(key, SUCCESSOR_LIMIT)
        .find((name) => this.#isAlive(name));
    await this.#shards.until(() => find() !== undefined, limitMs, signal);
    signal?.throwIfAborted();
    const owner = find();
    if (owner !== undefined) return owner;
    throw new SerfError(
      "no-owner",
      `no member owns ${shownValue(key)}: no selected member is usable, too few are alive, or this member is not ready or closed`,
    );
  }

  #hasFailed(name: string): boolean {
    return this.#shards.serf.member(name)?.status === "failed";
  }

  #isAlive(name: string): boolean {
    return this.#shards.serf.member(name)?.status === "alive";
  }
}

function isGone(error: unknown): boolean {
  return (
    error instanceof SerfError &&
    (error.code === "member-failed" || error.code === "no-such-member")
  );
}

function trusted<Value>(value: unknown): Value {
  return value as Value;
}

function parseRequest<Question>(
  value: unknown,
  parse: Parse<Question>,
): readonly [string, Question] {
  if (Array.isArray(value) && typeof value[0] === "string") return [value[0], parse(value[1])];
  throw new TypeError("the payload must contain a key and a request");
}

function parseReply<Answer>(reply: unknown, parse: Parse<Answer>): Reply<Answer> {
  if (typeof reply === "object" && reply !== null) {
    if ("value" in reply) return { value: parse(reply.value) };
    if ("owner" in reply) return { owner: typeof reply.owner === "string" ? reply.owner : null };
  }
  throw new TypeError("the response contains neither a value nor an owner");
}
