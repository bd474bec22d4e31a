/** An application with the README's plain delegate, which records what its hooks see. */
import { TransmitLimitedQueue } from "@x/gossip-broadcast";
import type { SeededRandom } from "@x/simulator";
import { payloadText, Swim, type Member, type SwimOptions } from "@x/swim";

/** The name of the member that every application rejects with `vetoAlive`. */
export const REJECTED_NAME = "rejected";

/** Returns the cluster that a member belongs to, which is the first word of its metadata. */
export function clusterOf({ meta }: Pick<Member, "meta">): string | undefined {
  return payloadText(meta).split(" ")[0];
}

export class Application {
  readonly swim: Swim;
  readonly delivered = new Set<string>();
  /** The names of the peers that were reported as dead, in order. */
  readonly deaths: string[] = [];
  /** The number of push/pulls that this member has started, apart from joins and reconnections. */
  pushPullCount = 0;
  readonly #queue = new TransmitLimitedQueue({
    retransmitMultiplier: 4,
    memberCount: (): number => this.swim.memberCount,
  });

  constructor(options: SwimOptions, random: SeededRandom, vetoesMerges: boolean) {
    const environment = {
      random: random.toFunction(),
      fillRandom: (bytes: Uint8Array) => random.fill(bytes),
    };
    const vetoMerge = (members: readonly Member[]): string | undefined =>
      members.every((member) => clusterOf(member) === clusterOf(options)) ? undefined : "foreign";
    this.swim = new Swim(options, environment, {
      handleUserMessage: (payload, nowMs) => this.broadcast(payloadText(payload), nowMs),
      takeBroadcasts: (overheadBytes, limitBytes) => this.#queue.take(overheadBytes, limitBytes),
      hasBroadcasts: () => this.#queue.size > 0,
      // The state is empty, so that push/pull does not hide what gossip misses.
      localState: (isJoin, partnerName) => {
        if (!isJoin && partnerName !== undefined) this.pushPullCount += 1;
        return new Uint8Array(0);
      },
      mergeRemoteState() {},
      handleMemberEvent: (event) => {
        if (event.kind === "member-left" && event.member.state === "dead")
          this.deaths.push(event.member.name);
      },
      vetoAlive: ({ name }) => (name === REJECTED_NAME ? "not admitted" : undefined),
      ...(vetoesMerges && { vetoMerge }),
    });
  }

  /** Delivers and gossips a message, unless it is a duplicate. */
  broadcast(text: string, nowMs: number): void {
    if (this.delivered.has(text)) return;
    this.delivered.add(text);
    this.#queue.enqueue({ payload: Buffer.from(text) });
    this.swim.requestGossip(nowMs);
  }
}
