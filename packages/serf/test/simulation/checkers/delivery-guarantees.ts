/**
 * Checks a simulation run against the delivery guarantees in docs/guides/events-and-queries.md.
 * This is a black-box checker: it sees only API calls, events, reports, member lists and the
 * snapshots that members start from.
 */
import type { SerfEvent, SerfReport } from "@x/serf";
import type { SwimReport } from "@x/swim";

/**
 * The event name that a scenario uses to send identical events on purpose. The checker can count
 * these events, but cannot tell them apart.
 */
export const EQUAL = "invalidate";
/** How long members retain an event for anti-entropy. */
const RETENTION_MS = 60_000;
/**
 * How long two members must be connected before the checker expects them to have exchanged their
 * events.
 */
const EXCHANGE_MS = 8_000;
/**
 * The longest time that a member delays its events while it waits for its first join. A leaving
 * member has the same limit for handing its events off to a peer.
 */
const WAIT_MS = 5_000;
/**
 * How long a new member may run before it has saved the cluster ID: 30 s to settle, and 30 s until
 * the next push/pull.
 */
const UNSETTLED_MS = 60_000;

/** A group of members that formed a separate cluster before merging with the main cluster. */
export interface Island {
  mergedMs: number;
  /**
   * The member of this group, if any, that has been trying to join the main cluster since it
   * started.
   */
  head?: Life;
}

/** The lifetime of one member process, from start to exit. */
export interface Life {
  readonly name: string;
  readonly title: string;
  readonly receiver: Receiver;
  readonly startMs: number;
  island?: Island;
  /**
   * The time at which the process first learnt of a peer, which may be because the peer joined it.
   */
  metMs: number;
  /** The time at which the process's own join succeeded. */
  joinedMs: number;
  leaveMs: number;
  endMs: number;
  unsentCount: number;
  /** After a join through a standard-gossip peer, the members that it did not list as alive. */
  cutOffFromSeed?: readonly string[];
  /** After a start from a snapshot without a cluster ID, the saved Lamport time of the join. */
  savedJoinTime?: bigint | undefined;
  readonly sent: Sent[];
  /** The intervals during which this process was connected to each other process. */
  readonly links: Map<Life, { fromMs: number; untilMs: number }[]>;
}

/**
 * A member as a receiver of events across restarts. It consists of the successive processes that
 * share one snapshot.
 */
interface Receiver {
  readonly lives: Life[];
  readonly got: Set<Sent>;
  readonly queries: Set<string>;
  readonly lastIndex: Map<Life, number>;
  equalCount: number;
  lostCount: number;
  mayHaveLostMore: boolean;
}

interface Sent {
  readonly name: string;
  readonly sender: Life;
  readonly index: number;
  readonly acceptedMs: number;
  /** Unknown for an `EQUAL` event, and until some process has delivered the event. */
  lamportTime?: bigint;
  /** The processes that delivered the event, with their delivery times. */
  readonly holders: Map<Life, number>;
}

export class DeliveryGuaranteeChecker {
  /** Coverage counters: how often each situation occurred in the history. */
  readonly counts = new Map<string, number>();
  /**
   * Whether the cluster has a peer that uses standard gossip, which relaxes some checks. Such a
   * peer forwards old events to new members. It also forwards events without their event IDs, so a
   * receiver may deliver an event and still count it as lost.
   */
  hasStandardPeer = false;
  /**
   * How long two members must be connected before the checker expects them to have exchanged their
   * events. Runs with a permanent network fault set a longer time.
   */
  exchangeMs = EXCHANGE_MS;
  /**
   * The names of the events that the standard-gossip peer received. The handoff check skips these
   * events, because that peer forwards them as HashiCorp Serf would.
   */
  readonly eventsAtStandardPeer = new Set<string>();
  #queryCount = 0;
  readonly #lives: Life[] = [];
  readonly #byName = new Map<string, Sent>();
  /** The intervals during which the network was partitioned or a member was down. */
  readonly #disturbances: { readonly fromMs: number; readonly untilMs: number }[] = [];
  readonly #problems: string[] = [];

  start(name: string, previous: Life | undefined, startMs: number): Life {
    const counts = { equalCount: 0, lostCount: 0, mayHaveLostMore: false };
    const receiver = previous?.receiver ?? {
      lives: [],
      got: new Set(),
      queries: new Set(),
      lastIndex: new Map(),
      ...counts,
    };
    const times = { metMs: Infinity, joinedMs: Infinity, leaveMs: Infinity, endMs: Infinity };
    const title = `${name}#${this.#lives.length}`;
    const life = {
      name,
      title,
      receiver,
      startMs,
      ...times,
      unsentCount: 0,
      sent: [],
      links: new Map(),
    };
    (receiver.lives as Life[]).push(life);
    this.#lives.push(life);
    if (previous !== undefined) this.disturb(previous.endMs, startMs);
    return life;
  }

  stop(life: Life, nowMs: number): void {
    life.endMs = nowMs;
    if (life.leaveMs === Infinity) this.disturb(nowMs, nowMs);
  }

  disturb(fromMs: number, untilMs: number): void {
    this.#disturbances.push({ fromMs, untilMs });
  }

  /** Registers an event that is about to be sent, and returns the name to use for it. */
  send(sender: Life, isEqual: boolean, acceptedMs: number): string {
    const index = sender.sent.length;
    const name = isEqual ? EQUAL : `${sender.title}/${index}`;
    const sent = { name, sender, index, acceptedMs, holders: new Map() };
    sender.sent.push(sent);
    this.#byName.set(name, sent);
    return name;
  }

  /** Returns a unique name for a direct query. */
  ask({ title }: Life): string {
    return `${title}?${(this.#queryCount += 1)}`;
  }

  hear(life: Life, event: SerfEvent, nowMs: number): void {
    if (event.kind === "member-join" && event.members[0]?.name !== life.name) {
      life.metMs = Math.min(life.metMs, nowMs);
    }
    const { receiver, title } = life;
    if (event.kind === "query") {
      if (receiver.queries.has(event.name))
        this.#problems.push(`${title} runs ${event.name} twice`);
      receiver.queries.add(event.name);
      this.count("direct queries");
    }
    if (event.kind !== "user") return;
    const sent = this.#byName.get(event.name);
    if (sent === undefined || event.name === EQUAL) return void (receiver.equalCount += 1);
    if (receiver.got.has(sent)) this.#problems.push(`${title} gets ${sent.name} twice`);
    else if (this.#keepsOrder(nowMs) && sent.index < (receiver.lastIndex.get(sent.sender) ?? 0)) {
      this.#problems.push(`${title} gets ${sent.name} after a later one`);
    }
    receiver.got.add(sent);
    receiver.lastIndex.set(
      sent.sender,
      Math.max(sent.index, receiver.lastIndex.get(sent.sender) ?? 0),
    );
    sent.holders.set(life, nowMs);
    sent.lamportTime = event.lamportTime;
  }

  report({ receiver, title }: Life, report: SerfReport | SwimReport): void {
    if (report.kind === "message-outdated" || report.kind === "message-rejected") {
      this.#problems.push(`${title} reports ${report.kind}`);
    }
    if (report.kind !== "events-lost" || report.cause !== "missed") return;
    receiver.lostCount += report.count;
    receiver.mayHaveLostMore ||= report.mayBeMore === true;
  }

  tick(nowMs: number, isConnected: (a: Life, b: Life) => boolean): void {
    const running = this.#lives.filter(({ endMs }) => endMs === Infinity);
    for (const a of running) {
      for (const b of running.filter((other) => other !== a && isConnected(a, other))) {
        const links = a.links.get(b) ?? [];
        const last = links.at(-1);
        if (last !== undefined && nowMs - last.untilMs < 1_500) last.untilMs = nowMs;
        else a.links.set(b, [...links, { fromMs: nowMs, untilMs: nowMs }]);
      }
    }
  }

  /** Returns all violations. Call it after the cluster has settled. */
  problems(): readonly string[] {
    const all = this.#lives.flatMap(({ sent }) => sent);
    const survivors = this.#lives.filter(({ endMs }) => endMs === Infinity);
    for (const life of this.#lives) if (life.leaveMs < Infinity) this.#checkHandoff(life);
    for (const life of survivors) {
      this.#checkDelivery(life, all);
      const company = survivors.filter(
        (other) => other === life || this.#endConnected(life, other),
      );
      this.#checkLossCount(life, all, company);
    }
    return this.#problems;
  }

  /**
   * Checks that a member received every event that it had the chance to fetch, and no event that
   * was sent before it joined.
   */
  #checkDelivery({ receiver, title }: Life, all: readonly Sent[]): void {
    for (const sent of all.filter(({ name }) => name !== EQUAL)) {
      const isReceived = receiver.got.has(sent);
      if (isReceived && this.#isOldFor(receiver, sent))
        this.#problems.push(`${title} gets old ${sent.name}`);
      if (!isMeantFor(receiver, sent) || !isWithinReach(receiver, sent, this.exchangeMs)) continue;
      this.count("deliveries that were due");
      if (!isReceived && !this.#isAllowedLoss(receiver, sent))
        this.#problems.push(`${title} lacks ${sent.name} of ${Math.round(sentMs(sent))} ms`);
    }
  }

  /** Checks that a leaving member either handed off its events or reported them as unsent. */
  #checkHandoff(life: Life): void {
    const { leaveMs, sent, title, unsentCount } = life;
    const remaining = this.#lives.filter(
      (other) =>
        other !== life &&
        other.joinedMs < leaveMs &&
        other.leaveMs > life.endMs &&
        other.endMs > life.endMs + EXCHANGE_MS,
    );
    const isCalm = this.isCalm(leaveMs, life.endMs + EXCHANGE_MS);
    if (isCalm && remaining.length > 0 && unsentCount > 0) {
      this.#problems.push(`${title} hands ${unsentCount} events not over, for no reason`);
    }
    this.count(unsentCount > 0 ? "leaves that failed to hand over" : "leaves");
    // An event counts as dropped only if some remaining peer should have delivered it. A peer that
    // acknowledged the handoff does not always qualify: it may have stopped before delivering the
    // event, or may have joined after the event was sent.
    const witnesses = remaining.filter((other) => other.links.has(life) || isCalm);
    const dropped = sent.filter(
      (one) =>
        one.name !== EQUAL &&
        !this.eventsAtStandardPeer.has(one.name) &&
        // Skip events older than the retention period. The sender has evicted them, so it cannot
        // hand them off, and its peers report them as lost.
        sentMs(one) + RETENTION_MS > life.endMs &&
        witnesses.some(({ joinedMs }) => joinedMs <= sentMs(one) && isSentToAll(one)) &&
        [...one.holders.keys()].every((holder) => holder === life),
    );
    if (dropped.length > unsentCount) {
      this.#problems.push(
        `${title} leaves with ${dropped.length} events, and tells of ${unsentCount}`,
      );
    }
  }

  /**
   * Checks that a member's reported loss count matches the events that it missed.
   *
   * @param company - the members that it is connected to at the end of the history.
   */
  #checkLossCount({ receiver, title }: Life, all: readonly Sent[], company: readonly Life[]): void {
    // A member can report a loss only if the cluster knows that the event exists. This is the case
    // if some member has received this event or a later one from the same sender. A copy forwarded
    // by a standard-gossip peer has no event ID and reveals no earlier events, so with such a peer
    // the sender itself must still be connected.
    const isKnown = ({ index, sender }: Sent): boolean =>
      (!this.hasStandardPeer || company.includes(sender)) &&
      company.some(
        (other) =>
          index <= (other.receiver.lastIndex.get(sender) ?? -1) && !isLateReturn(other, sender),
      );
    const least = all.filter(
      (sent) => isMeantFor(receiver, sent) && isKnown(sent) && !isBelowSavedJoin(receiver, sent),
    );
    const most = all.filter((sent) => !this.#isOldFor(receiver, sent));
    const equalCount = (some: readonly Sent[]): number =>
      some.filter(({ name }) => name === EQUAL).length;
    const missingCount = (some: readonly Sent[]): number =>
      some.filter((sent) => !receiver.got.has(sent)).length - receiver.equalCount;
    const { lostCount, mayHaveLostMore } = receiver;
    const leastNamed = missingCount(least) + receiver.equalCount - equalCount(least);
    const leastCount = Math.max(leastNamed, missingCount(least));
    this.count("losses", lostCount);
    if (lostCount < leastCount && !mayHaveLostMore) {
      const first = least.find((sent) => sent.name !== EQUAL && !receiver.got.has(sent));
      const example = first ? `, such as ${first.name} of ${Math.round(sentMs(first))} ms` : "";
      this.#problems.push(
        `${title} has lost ${leastCount} or more${example}, and reports ${lostCount}`,
      );
    }
    if (lostCount > missingCount(most) && !this.hasStandardPeer) {
      this.#problems.push(
        `${title} has lost ${missingCount(most)} at most, and reports ${lostCount}`,
      );
    }
  }

  /**
   * Returns whether the guarantees allow the receiver to miss this event. They do if
   * `isBelowSavedJoin` applies, and in these cases provided that the receiver reported a loss:
   *
   * - The receiver had the wrong time for a cluster merge.
   * - Only the sender knew the start offset, and it crashed before the receiver could ask.
   * - The peers within reach may have held only a copy from a standard-gossip peer. Such a copy has
   *   no event ID by which to request it, and is forwarded for only 512 Lamport times.
   */
  #isAllowedLoss(receiver: Receiver, sent: Sent): boolean {
    if (isBelowSavedJoin(receiver, sent)) return true;
    const hasWrongMergeTime =
      this.#hasMissedMerge(receiver, sent) ||
      this.#hasMergedAgain(receiver, sent) ||
      hasTakenJoinForMerge(receiver, sent);
    if (receiver.mayHaveLostMore && (hasWrongMergeTime || hasCrashedAtJoin(receiver, sent)))
      return true;
    const holders = new Map([...sent.holders].filter(([holder]) => holder === sent.sender));
    const mayLackEventId =
      this.hasStandardPeer && !isWithinReach(receiver, { ...sent, holders }, this.exchangeMs);
    return mayLackEventId && receiver.lostCount > 0;
  }

  /**
   * Returns whether the receiver was down both during a cluster merge and when the event was sent.
   * The receiver may then be unable to count the loss.
   */
  #hasMissedMerge(receiver: Receiver, sent: Sent): boolean {
    const mergesMs = this.#lives.flatMap(({ island }) => island?.mergedMs ?? []);
    return receiver.lives.some(({ joinedMs }, index) => {
      const downMs = receiver.lives[index - 1]?.endMs ?? Infinity;
      const isInAbsence = (ms: number): boolean => downMs < ms && ms < joinedMs;
      return isInAbsence(sentMs(sent)) && mergesMs.some(isInAbsence);
    });
  }

  /**
   * Returns whether the receiver may have dated a cluster merge too late because of a partition.
   * This is the case if the partition hid both the merge and the event from the receiver, and the
   * receiver first met the other cluster before the partition healed, or before it had reconnected
   * to any member that was running at the merge.
   */
  #hasMergedAgain({ lives }: Receiver, sent: Sent): boolean {
    const { island } = sent.sender;
    const meetingsMs = lives.flatMap((life) =>
      [...life.links].flatMap(([other, [first]]) =>
        life.island !== island && other.island === island ? (first?.fromMs ?? []) : [],
      ),
    );
    const metMs = Math.min(...meetingsMs);
    const mergesMs = [island, lives[0]?.island].flatMap((one) => one?.mergedMs ?? []);
    const isCutOffSince = (mergeMs: number): boolean =>
      lives
        .flatMap(({ links }) => [...links])
        .filter(([other]) => other.startMs < mergeMs)
        .every(([, links]) => links.every((one) => one.untilMs < mergeMs || one.fromMs >= metMs));
    return (
      sentMs(sent) < metMs &&
      this.#disturbances.some(({ fromMs, untilMs }) =>
        mergesMs.some(
          (ms) =>
            fromMs < ms &&
            ms <= sentMs(sent) &&
            (metMs < untilMs || (ms < untilMs && isCutOffSince(ms))),
        ),
      )
    );
  }

  /**
   * Returns whether each sender's events must still arrive in order. With a standard-gossip peer in
   * the cluster, order is guaranteed only until the first fault.
   */
  #keepsOrder(nowMs: number): boolean {
    return !this.hasStandardPeer || this.isCalm(-Infinity, nowMs);
  }

  /**
   * Returns whether the event was sent before the receiver joined, and therefore must not be
   * delivered.
   *
   * Returns `false` if the join happened close to a fault. A new member learns from its seed where
   * each sender's new events start, and a seed that is behind may treat old events as new.
   */
  #isOldFor({ lives: [first] }: Receiver, sent: Sent): boolean {
    if (first === undefined || this.hasStandardPeer) return false;
    const { acceptedMs, sender } = sent;
    const islands = first.island === sender.island ? [] : [first.island, sender.island];
    const metMs = Math.max(first.startMs, ...islands.map((one) => one?.mergedMs ?? 0));
    const { head, mergedMs = Infinity } = sender.island ?? {};
    const mayBeEarly =
      head === sender &&
      Math.max(acceptedMs, sender.metMs) + RETENTION_MS + WAIT_MS > Math.min(metMs, mergedMs);
    if (Math.max(mayBeEarly ? mergedMs : 0, sentMs(sent)) + WAIT_MS > metMs) return false;
    return this.isCalm(metMs - WAIT_MS, Math.max(metMs, first.joinedMs));
  }

  /**
   * Returns whether the interval is free of faults. The two minutes of recovery after a fault count
   * as part of the fault.
   */
  isCalm(fromMs: number, untilMs: number): boolean {
    return this.#disturbances.every(
      (one) => one.fromMs > untilMs || one.untilMs + 2 * RETENTION_MS < fromMs,
    );
  }

  #endConnected(a: Life, b: Life): boolean {
    const lastMs = Math.max(...[...a.links.values()].map((links) => links.at(-1)?.untilMs ?? 0));
    const link = a.links.get(b)?.at(-1);
    return link?.untilMs === lastMs && link.untilMs - link.fromMs > RETENTION_MS + EXCHANGE_MS;
  }

  count(what: string, by: number = 1): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + by);
  }
}

/**
 * Returns the time at which the delivery guarantees treat the event as sent.
 *
 * An event from before the sender met its first peer counts as sent at that meeting. If the sender
 * was in a separate cluster while trying to join the main cluster (`Island.head`), its events from
 * about the last minute before the merge count as sent at the merge.
 */
function sentMs({ acceptedMs, sender }: Sent): number {
  const releasedMs = Math.max(acceptedMs, sender.metMs);
  const { head, mergedMs = Infinity } = sender.island ?? {};
  const isEarly =
    head === sender && releasedMs < mergedMs && mergedMs - releasedMs < RETENTION_MS - WAIT_MS;
  return isEarly ? mergedMs : releasedMs;
}

/**
 * Returns whether the process is the same member as `sender`, and that member was down for more
 * than an hour after `sender` stopped. After such a restart, the member does not know when it sent
 * its last events.
 */
function isLateReturn({ receiver }: Life, sender: Life): boolean {
  const next = receiver.lives[receiver.lives.indexOf(sender) + 1];
  return (
    receiver === sender.receiver && next !== undefined && next.startMs - sender.endMs > 3_600_000
  );
}

/**
 * Returns whether the receiver may have taken the sender's join for a later cluster merge. This is
 * the case if the sender joined through a standard-gossip peer that was cut off from the receiver,
 * and came to share another cluster ID with a third member before the receiver met either of them.
 * Only the events from before that meeting are affected.
 */
function hasTakenJoinForMerge({ lives }: Receiver, sent: Sent): boolean {
  const { sender } = sent;
  if (!lives.some(({ name }) => sender.cutOffFromSeed?.includes(name))) return false;
  const metMs = (other: Life): number => Math.min(...lives.map((one) => firstLinkMs(one, other)));
  return [...sender.links.keys()].some(
    (third) =>
      third.receiver.lives !== lives &&
      Math.max(sentMs(sent), firstLinkMs(sender, third)) < Math.min(metMs(sender), metMs(third)),
  );
}

function firstLinkMs(a: Life, b: Life): number {
  return a.links.get(b)?.[0]?.fromMs ?? Infinity;
}

/**
 * Returns whether the sender crashed just after it had joined the receiver's cluster, with events
 * that count as sent at that join. The peers that it had before the join hold those events, but
 * leave it to the sender to choose their start offset.
 */
function hasCrashedAtJoin({ lives }: Receiver, { sender }: Sent): boolean {
  const { endMs, island, leaveMs, sent } = sender;
  if (island?.head !== sender || lives[0]?.island === island) return false;
  return (
    leaveMs === Infinity &&
    endMs < island.mergedMs + EXCHANGE_MS &&
    sent.some((one) => one.acceptedMs < island.mergedMs && sentMs(one) === island.mergedMs)
  );
}

/**
 * Returns whether the receiver takes the event for one from before its first join, and drops it
 * **without a report**. This is the case if the receiver restarted before it had saved the cluster
 * ID or heard from the sender, and the event's Lamport time is not above that of the join.
 */
function isBelowSavedJoin({ got, lives }: Receiver, sent: Sent): boolean {
  const { sender } = sent;
  return (
    !got.has(sent) &&
    lives.some(({ savedJoinTime, startMs }, index) => {
      if (savedJoinTime === undefined || leastLamportTime(sent) > savedJoinTime) return false;
      const isUnaware = (life: Life): boolean =>
        life.endMs - life.joinedMs < UNSETTLED_MS &&
        !sender.sent.some(({ holders }) => holders.has(life));
      const hasBegun = sender.sent.some(({ acceptedMs }) => acceptedMs < startMs);
      return hasBegun && lives.slice(0, index).every(isUnaware);
    })
  );
}

/** Returns the event's Lamport time or, if that is unknown, the lowest that it can be. */
function leastLamportTime({ index, lamportTime, sender }: Sent): bigint {
  const previous = sender.sent[index - 1];
  return lamportTime ?? (previous === undefined ? 0n : leastLamportTime(previous)) + 1n;
}

/** Whether the event was sent after its sender had joined or merged with the main cluster. */
function isSentToAll(sent: Sent): boolean {
  return (sent.sender.island?.mergedMs ?? 0) <= sentMs(sent) && sentMs(sent) < Infinity;
}

function isMeantFor({ lives }: Receiver, sent: Sent): boolean {
  return (lives[0]?.joinedMs ?? Infinity) <= sentMs(sent) && isSentToAll(sent);
}

/**
 * Returns whether the receiver had the chance to fetch the event: it was connected for at least
 * `exchangeMs` to a peer that held the event throughout that time.
 */
function isWithinReach({ lives }: Receiver, sent: Sent, exchangeMs: number): boolean {
  return [...sent.holders].some(([holder, gotMs]) =>
    lives.some((life) =>
      life.links.get(holder)?.some(({ fromMs, untilMs }) => {
        const keptMs = holder === sent.sender ? sentMs(sent) : Math.min(gotMs, sentMs(sent));
        const endMs = Math.min(untilMs, keptMs + RETENTION_MS);
        return endMs - Math.max(fromMs, gotMs, sentMs(sent)) >= exchangeMs;
      }),
    ),
  );
}
