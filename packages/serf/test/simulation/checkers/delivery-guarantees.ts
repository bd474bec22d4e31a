/**
 * Judges a history by the promise about user events in the README. It sees only what a user sees: calls, events,
 * reports and lists of members.
 */
import type { SerfEvent, SerfReport } from "@x/serf";
import type { SwimReport } from "@x/swim";

/** Many events have this name, and the same payload. They can only be counted. */
export const EQUAL = "invalidate";
/** Others remember an event for 60 s. */
const REMEMBERED_MS = 60_000;
/** Two members that are connected for this long have exchanged their events. */
const EXCHANGE_MS = 8_000;
/** A sender holds its events for this long at most, and a leave tries for as long. */
const WAIT_MS = 5_000;

/** Members that have found each other before the others. */
export interface Island {
  mergedMs: number;
  /** The one that was told from its start to join the others. */
  head?: Life;
}

/** One start of a member. */
export interface Life {
  readonly name: string;
  readonly title: string;
  readonly reader: Reader;
  readonly startMs: number;
  island?: Island;
  /** When it first listed another member, and when its join had succeeded. */
  metMs: number;
  joinedMs: number;
  leaveMs: number;
  endMs: number;
  unsentCount: number;
  readonly sent: Sent[];
  /** For each other life: the times in which both were connected. */
  readonly links: Map<Life, { fromMs: number; untilMs: number }[]>;
}

/** The lives that share a snapshot. */
interface Reader {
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
  /** Who has delivered it, and when. */
  readonly holders: Map<Life, number>;
}

export class DeliveryGuaranteeChecker {
  /** What the history has put to the test. */
  readonly counts = new Map<string, number>();
  /** A plain member passes on old events. Its copies have no number, so a count of losses may include them. */
  hasPlainMember = false;
  /** A poor network may need longer than `EXCHANGE_MS`. */
  exchangeMs = EXCHANGE_MS;
  /** The names of the events that the plain member has got. It passes them on as the reference does. */
  readonly atPlainMember = new Set<string>();
  #queryCount = 0;
  readonly #lives: Life[] = [];
  readonly #byName = new Map<string, Sent>();
  /** Cuts, and members that were down. */
  readonly #disturbances: { readonly fromMs: number; readonly untilMs: number }[] = [];
  readonly #problems: string[] = [];

  start(name: string, previous: Life | undefined, startMs: number): Life {
    const counts = { equalCount: 0, lostCount: 0, mayHaveLostMore: false };
    const reader = previous?.reader ?? {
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
      reader,
      startMs,
      ...times,
      unsentCount: 0,
      sent: [],
      links: new Map(),
    };
    (reader.lives as Life[]).push(life);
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

  /** @returns the name for the event. */
  send(sender: Life, isEqual: boolean, acceptedMs: number): string {
    const index = sender.sent.length;
    const name = isEqual ? EQUAL : `${sender.title}/${index}`;
    const sent = { name, sender, index, acceptedMs, holders: new Map() };
    sender.sent.push(sent);
    this.#byName.set(name, sent);
    return name;
  }

  /** @returns the name for a direct query. */
  ask({ title }: Life): string {
    return `${title}?${(this.#queryCount += 1)}`;
  }

  hear(life: Life, event: SerfEvent, nowMs: number): void {
    if (event.kind === "member-join" && event.members[0]?.name !== life.name) {
      life.metMs = Math.min(life.metMs, nowMs);
    }
    const { reader, title } = life;
    if (event.kind === "query") {
      if (reader.queries.has(event.name)) this.#problems.push(`${title} runs ${event.name} twice`);
      reader.queries.add(event.name);
      this.count("direct queries");
    }
    if (event.kind !== "user") return;
    const sent = this.#byName.get(event.name);
    if (sent === undefined || event.name === EQUAL) return void (reader.equalCount += 1);
    if (reader.got.has(sent)) this.#problems.push(`${title} gets ${sent.name} twice`);
    else if (this.#keepsOrder(nowMs) && sent.index < (reader.lastIndex.get(sent.sender) ?? 0)) {
      this.#problems.push(`${title} gets ${sent.name} after a later one`);
    }
    reader.got.add(sent);
    reader.lastIndex.set(sent.sender, Math.max(sent.index, reader.lastIndex.get(sent.sender) ?? 0));
    sent.holders.set(life, nowMs);
  }

  report({ reader, title }: Life, report: SerfReport | SwimReport): void {
    if (report.kind === "message-outdated" || report.kind === "message-rejected") {
      this.#problems.push(`${title} reports ${report.kind}`);
    }
    if (report.kind !== "events-lost" || report.cause !== "missed") return;
    reader.lostCount += report.count;
    reader.mayHaveLostMore ||= report.mayBeMore === true;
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

  /** Call it when the cluster is at rest. */
  problems(): readonly string[] {
    const all = this.#lives.flatMap(({ sent }) => sent);
    const survivors = this.#lives.filter(({ endMs }) => endMs === Infinity);
    for (const life of this.#lives) if (life.leaveMs < Infinity) this.#judgeLeave(life);
    for (const life of survivors) {
      this.#judgeReach(life, all);
      const company = survivors.filter(
        (other) => other === life || this.#endConnected(life, other),
      );
      this.#judgeLoss(life, all, company);
    }
    return this.#problems;
  }

  /** Sentences 1 and 2, and: a newcomer gets no old events. */
  #judgeReach({ reader, title }: Life, all: readonly Sent[]): void {
    for (const sent of all.filter(({ name }) => name !== EQUAL)) {
      const isGot = reader.got.has(sent);
      if (isGot && this.#isOldFor(reader, sent))
        this.#problems.push(`${title} gets old ${sent.name}`);
      if (!isMeantFor(reader, sent) || !isWithinReach(reader, sent, this.exchangeMs)) continue;
      this.count("deliveries that were due");
      if (!isGot && !this.#isAllowedLoss(reader, sent))
        this.#problems.push(`${title} lacks ${sent.name} of ${Math.round(sentMs(sent))} ms`);
    }
  }

  /** Sentence 4. */
  #judgeLeave(life: Life): void {
    const { leaveMs, sent, title, unsentCount } = life;
    const stayers = this.#lives.filter(
      (other) =>
        other !== life &&
        other.joinedMs < leaveMs &&
        other.leaveMs > life.endMs &&
        other.endMs > life.endMs + EXCHANGE_MS,
    );
    const isCalm = this.isCalm(leaveMs, life.endMs + EXCHANGE_MS);
    if (isCalm && stayers.length > 0 && unsentCount > 0) {
      this.#problems.push(`${title} hands ${unsentCount} events not over, for no reason`);
    }
    this.count(unsentCount > 0 ? "leaves that failed to hand over" : "leaves");
    // Whoever has confirmed may have stopped before it delivered, or have joined after the events.
    const witnesses = stayers.filter((other) => other.links.has(life) || isCalm);
    const nowhere = sent.filter(
      (one) =>
        one.name !== EQUAL &&
        !this.atPlainMember.has(one.name) &&
        // An older one is forgotten, and the others count it as lost.
        sentMs(one) + REMEMBERED_MS > life.endMs &&
        witnesses.some(({ joinedMs }) => joinedMs <= sentMs(one) && isSentToAll(one)) &&
        [...one.holders.keys()].every((holder) => holder === life),
    );
    if (nowhere.length > unsentCount) {
      this.#problems.push(
        `${title} leaves with ${nowhere.length} events, and tells of ${unsentCount}`,
      );
    }
  }

  /** Sentence 5. @param company - the members that it is connected with in the end. */
  #judgeLoss({ reader, title }: Life, all: readonly Sent[], company: readonly Life[]): void {
    // Of a member that has crashed, only the events up to the last one that somebody has got are known to exist.
    // A plain copy does not tell of earlier events.
    const isKnown = ({ index, sender }: Sent): boolean =>
      (!this.hasPlainMember || company.includes(sender)) &&
      company.some(
        (other) =>
          index <= (other.reader.lastIndex.get(sender) ?? -1) && !isLateReturn(other, sender),
      );
    const least = all.filter((sent) => isMeantFor(reader, sent) && isKnown(sent));
    const most = all.filter((sent) => !this.#isOldFor(reader, sent));
    const equalCount = (some: readonly Sent[]): number =>
      some.filter(({ name }) => name === EQUAL).length;
    const missingCount = (some: readonly Sent[]): number =>
      some.filter((sent) => !reader.got.has(sent)).length - reader.equalCount;
    const { lostCount, mayHaveLostMore } = reader;
    const leastNamed = missingCount(least) + reader.equalCount - equalCount(least);
    const leastCount = Math.max(leastNamed, missingCount(least));
    this.count("losses", lostCount);
    if (lostCount < leastCount && !mayHaveLostMore) {
      const first = least.find((sent) => sent.name !== EQUAL && !reader.got.has(sent));
      const example = first ? `, such as ${first.name} of ${Math.round(sentMs(first))} ms` : "";
      this.#problems.push(
        `${title} has lost ${leastCount} or more${example}, and reports ${lostCount}`,
      );
    }
    if (lostCount > missingCount(most) && !this.hasPlainMember) {
      this.#problems.push(
        `${title} has lost ${missingCount(most)} at most, and reports ${lostCount}`,
      );
    }
  }

  /**
   * Either must be reported. A holder other than the sender may have only the copy of a plain member, which has no
   * number to ask for, and is passed on for only 512 Lamport times.
   */
  #isAllowedLoss(reader: Reader, sent: Sent): boolean {
    const hasWrongDate = this.#hasMissedMerger(reader, sent) || this.#hasMergedAgain(reader, sent);
    if (reader.mayHaveLostMore && hasWrongDate) return true;
    const holders = new Map([...sent.holders].filter(([holder]) => holder === sent.sender));
    const mayBePlain =
      this.hasPlainMember && !isWithinReach(reader, { ...sent, holders }, this.exchangeMs);
    return mayBePlain && reader.lostCount > 0;
  }

  /** Whether the reader was down during a merger and this event. Its loss may then have no number. */
  #hasMissedMerger(reader: Reader, sent: Sent): boolean {
    const mergersMs = this.#lives.flatMap(({ island }) => island?.mergedMs ?? []);
    return reader.lives.some(({ joinedMs }, index) => {
      const downMs = reader.lives[index - 1]?.endMs ?? Infinity;
      const isInAbsence = (ms: number): boolean => downMs < ms && ms < joinedMs;
      return isInAbsence(sentMs(sent)) && mergersMs.some(isInAbsence);
    });
  }

  /** Whether a cut hid a merger and this event from the reader, and it first met the other cluster within that cut. */
  #hasMergedAgain({ lives }: Reader, sent: Sent): boolean {
    const { island } = sent.sender;
    const meetingsMs = lives.flatMap((life) =>
      [...life.links].flatMap(([other, [first]]) =>
        life.island !== island && other.island === island ? (first?.fromMs ?? []) : [],
      ),
    );
    const metMs = Math.min(...meetingsMs);
    const mergersMs = [island, lives[0]?.island].flatMap((one) => one?.mergedMs ?? []);
    return (
      sentMs(sent) < metMs &&
      this.#disturbances.some(
        ({ fromMs, untilMs }) =>
          metMs < untilMs && mergersMs.some((ms) => fromMs < ms && ms <= sentMs(sent)),
      )
    );
  }

  /** A plain member can disturb the order after a cut. */
  #keepsOrder(nowMs: number): boolean {
    return !this.hasPlainMember || this.isCalm(-Infinity, nowMs);
  }

  /** A newcomer stands where its seed stands, and that may have yet to catch up. */
  #isOldFor({ lives: [first] }: Reader, sent: Sent): boolean {
    if (first === undefined || this.hasPlainMember) return false;
    const { acceptedMs, sender } = sent;
    const islands = first.island === sender.island ? [] : [first.island, sender.island];
    const metMs = Math.max(first.startMs, ...islands.map((one) => one?.mergedMs ?? 0));
    const { head, mergedMs = Infinity } = sender.island ?? {};
    const mayBeEarly =
      head === sender &&
      Math.max(acceptedMs, sender.metMs) + REMEMBERED_MS + WAIT_MS > Math.min(metMs, mergedMs);
    if (Math.max(mayBeEarly ? mergedMs : 0, sentMs(sent)) + WAIT_MS > metMs) return false;
    return this.isCalm(metMs - WAIT_MS, Math.max(metMs, first.joinedMs));
  }

  /** Whether no fault was in this time, or so shortly before it that members may still be apart. */
  isCalm(fromMs: number, untilMs: number): boolean {
    return this.#disturbances.every(
      (one) => one.fromMs > untilMs || one.untilMs + 2 * REMEMBERED_MS < fromMs,
    );
  }

  #endConnected(a: Life, b: Life): boolean {
    const lastMs = Math.max(...[...a.links.values()].map((links) => links.at(-1)?.untilMs ?? 0));
    const link = a.links.get(b)?.at(-1);
    return link?.untilMs === lastMs && link.untilMs - link.fromMs > REMEMBERED_MS + EXCHANGE_MS;
  }

  count(what: string, by: number = 1): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + by);
  }
}

/** An event from before the sender's first join counts as sent at that join. In a chain only one of the last minute. */
function sentMs({ acceptedMs, sender }: Sent): number {
  const leftMs = Math.max(acceptedMs, sender.metMs);
  const { head, mergedMs = Infinity } = sender.island ?? {};
  const isEarly =
    head === sender && leftMs < mergedMs && mergedMs - leftMs < REMEMBERED_MS - WAIT_MS;
  return isEarly ? mergedMs : leftMs;
}

/** Whether a life continues that of a sender after over an hour. It cannot say when its last events were sent. */
function isLateReturn({ reader }: Life, sender: Life): boolean {
  const next = reader.lives[reader.lives.indexOf(sender) + 1];
  return reader === sender.reader && next !== undefined && next.startMs - sender.endMs > 3_600_000;
}

/** Not if it has stayed with its sender, or on its island. */
function isSentToAll(sent: Sent): boolean {
  return (sent.sender.island?.mergedMs ?? 0) <= sentMs(sent) && sentMs(sent) < Infinity;
}

function isMeantFor({ lives }: Reader, sent: Sent): boolean {
  return (lives[0]?.joinedMs ?? Infinity) <= sentMs(sent) && isSentToAll(sent);
}

/** Whether the reader was connected for long enough with a member that had the event, and still remembered it. */
function isWithinReach({ lives }: Reader, sent: Sent, exchangeMs: number): boolean {
  return [...sent.holders].some(([holder, gotMs]) =>
    lives.some((life) =>
      life.links.get(holder)?.some(({ fromMs, untilMs }) => {
        const keptMs = holder === sent.sender ? sentMs(sent) : Math.min(gotMs, sentMs(sent));
        const endMs = Math.min(untilMs, keptMs + REMEMBERED_MS);
        return endMs - Math.max(fromMs, gotMs, sentMs(sent)) >= exchangeMs;
      }),
    ),
  );
}
