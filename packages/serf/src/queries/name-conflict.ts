/**
 * If two members have the same name, the other members vote on which one keeps it.
 *
 * Before it asks for a vote, a member pings its rival. A silent one is probably this member's own earlier run
 * at another address. Then it stays up, and the others accept it when the old record has failed
 * (`pending-address-changes.ts` of SWIM). Deviation: the reference asks at once, loses against its own past, and shuts down.
 *
 * Deviation: there is one vote at a time. Only members that know the name have a vote. Without any
 * vote nobody leaves. If both have equally many votes, the member with the lower address stays; in
 * the reference both leave.
 *
 * Source: Serf specification §11.1; its weakness 8.
 */
import type { Member as SwimMember } from "@x/swim";
import { WireError } from "@x/swim/wire";
import { canonicalAddress, encodeName } from "@x/swim/wire/internal";
import { endpointText } from "@x/swim/address/internal";
import { gracePeriodMs } from "../core/grace-period.ts";
import { SerfError } from "../errors.ts";
import type { Queries } from "./query-sender.ts";
import type { SerfContext } from "../serf-context.ts";
import { attempt, decodeMessageOf } from "../wire/message-codec.ts";

/** A rival is silent if this many pings get no answer. */
const PING_COUNT = 3;
/**
 * A silent rival that the others still list as alive after this many probe intervals is alive, and only
 * this member cannot reach it. The longest suspicion among 1,000 members takes 96.
 */
const SILENT_RIVAL_GRACE_PROBES = 150;

/** An address, and how many members think that it owns the name. */
interface Candidate {
  readonly address: string;
  votes: number;
}

/** Reports name conflicts, and runs the vote about this member's own name. */
export class NameConflicts {
  readonly #context: SerfContext;
  readonly #queries: Queries;
  readonly #onLost: (nowMs: number) => void;
  #isVoting = false;
  #isPinging = false;
  /** The last rival that did not answer. */
  #silentRival: { readonly address: string; readonly sinceMs: number } | undefined;

  /** @param lose - called when this member has lost its name and must stop. */
  constructor(context: SerfContext, queries: Queries, lose: (nowMs: number) => void) {
    this.#context = context;
    this.#queries = queries;
    this.#onLost = lose;
  }

  handle(existing: SwimMember, other: SwimMember, nowMs: number): void {
    const { name, options, state } = this.#context;
    if (existing.name !== name || !options.resolveNameConflicts || state === "shutdown") {
      return this.#settle(existing, other, nowMs);
    }
    if (this.#isPinging) return;
    this.#isPinging = true;
    this.#ping(other, PING_COUNT, (hasAnswered) => {
      this.#isPinging = false;
      if (hasAnswered || this.#hasGraceExpired(other))
        this.#settle(existing, other, this.#context.nowMs);
    });
  }

  #ping(rival: SwimMember, count: number, settled: (hasAnswered: boolean) => void): void {
    this.#context.swim.ping(rival, this.#context.nowMs, (outcome) => {
      if (this.#context.state === "shutdown") return;
      if ("rttMs" in outcome || count === 1) settled("rttMs" in outcome);
      else this.#ping(rival, count - 1, settled);
    });
  }

  /** Notes that the rival is silent. @returns whether it has been so for too long. */
  #hasGraceExpired({ endpoint }: SwimMember): boolean {
    const { nowMs, options } = this.#context;
    const address = endpointText(endpoint);
    if (this.#silentRival?.address !== address) {
      this.#silentRival = { address, sinceMs: nowMs };
      this.#context.report({ kind: "name-rival-silent", other: endpoint });
    }
    return (
      nowMs - this.#silentRival.sinceMs > gracePeriodMs(SILENT_RIVAL_GRACE_PROBES, options.swim)
    );
  }

  #settle(existing: SwimMember, other: SwimMember, nowMs: number): void {
    const { name, options, state } = this.#context;
    const isOwn = existing.name === name;
    this.#context.report({
      kind: "name-conflict",
      name: existing.name,
      isOwn,
      isPutToVote: options.resolveNameConflicts,
      existing: existing.endpoint,
      other: other.endpoint,
    });
    if (!isOwn || !options.resolveNameConflicts || this.#isVoting || state === "shutdown") return;
    this.#vote(nowMs);
  }

  #vote(nowMs: number): void {
    const ballots: Candidate[] = [];
    const listener = {
      handleResponse: (from: string, payload: Uint8Array): void => {
        if (this.#mayVote(from)) countBallot(ballots, payload);
      },
      handleEnd: (): void => {
        this.#isVoting = false;
        if (this.#context.state !== "shutdown") this.#decide(ballots);
      },
    };
    this.#isVoting = true;
    const payload = encodeName(this.#context.name);
    try {
      this.#queries.ask("_serf_conflict", payload, {}, listener, nowMs);
    } catch (error) {
      // Too many queries are running, or the protocol version allows none. The next conflict tries
      // again.
      this.#isVoting = false;
      if (!(error instanceof SerfError)) throw error;
    }
  }

  /** Otherwise anybody who receives the query could vote many times under invented names. */
  #mayVote(name: string): boolean {
    const status = this.#context.registry.find(name)?.status;
    return status === "alive" || status === "leaving";
  }

  #decide(ballots: readonly Candidate[]): void {
    const { addressBytes, endpoint } = this.#context.swim.localMember;
    const own = candidateKey(addressBytes, endpoint.port);
    const voteCount = ballots.reduce((sum, { votes }) => sum + votes, 0);
    const agreeingCount = ballots.find(({ address }) => address === own)?.votes ?? 0;
    const hasWon =
      voteCount === 0 ||
      agreeingCount > voteCount / 2 ||
      (agreeingCount === voteCount / 2 &&
        ballots.length === 2 &&
        ballots.every(({ address }) => own <= address));
    this.#context.report({ kind: "name-conflict-voted", agreeingCount, voteCount, hasWon });
    if (!hasWon) this.#onLost(this.#context.nowMs);
  }
}

function countBallot(ballots: Candidate[], payload: Uint8Array): void {
  const ballot = attempt(() => decodeMessageOf("conflict-response", payload));
  // A vote that cannot be decoded does not count.
  const member = ballot instanceof WireError ? undefined : ballot.member;
  const address = member?.address;
  if (member === undefined || (address?.length !== 4 && address?.length !== 16)) return;
  const candidate = candidateKey(address, member.port);
  const known = ballots.find(({ address: known }) => known === candidate);
  if (known === undefined) ballots.push({ address: candidate, votes: 1 });
  else known.votes += 1;
}

/** Equal for both forms of an IPv4 address. The texts sort in the order of the bytes. */
function candidateKey(address: Uint8Array, port: number): string {
  const hex = [...canonicalAddress(address)].map((byte) => byte.toString(16).padStart(2, "0"));
  return `${hex.join("")}:${port.toString().padStart(5, "0")}`;
}
