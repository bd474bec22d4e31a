/**
 * Invariant: coalescing never hides the final state from the application.
 *
 * The application must receive each member's last status change and latest tags, the newest
 * coalescable user event of each name, and every other user event. It must not receive an event
 * that never happened.
 *
 * Source: Serf specification §13.
 */
import type { Member, SerfEvent, UserEvent } from "@x/serf";

/** The state that an application can derive from a stream of events. */
class DerivedState {
  /** Maps each member name to its last status change and latest tags. */
  readonly members = new Map<string, string>();
  readonly newest = new Map<string, { readonly time: bigint; readonly keys: Set<string> }>();
  readonly single = new Set<string>();
  readonly all = new Set<string>();

  learn(event: SerfEvent): void {
    if (event.kind === "query") return;
    if (event.kind === "user") return this.#learnUser(event);
    for (const member of event.members) this.#learnMember(event.kind, member);
  }

  #learnUser(event: UserEvent): void {
    const key = `${event.name} at ${event.lamportTime} (${event.payload.join()})`;
    this.all.add(key);
    if (!event.coalesce) {
      this.single.add(key);
      return;
    }
    const newest = this.newest.get(event.name);
    if (newest === undefined || event.lamportTime > newest.time) {
      this.newest.set(event.name, { time: event.lamportTime, keys: new Set([key]) });
    } else if (event.lamportTime === newest.time) newest.keys.add(key);
  }

  #learnMember(kind: string, member: Member): void {
    const [before = "member-join"] = this.members.get(member.name)?.split(" ") ?? [];
    const change = kind === "member-update" ? before : kind;
    if (change === "member-reap") {
      this.members.delete(member.name);
      return;
    }
    // Ignore the tags of members that have failed or left.
    const tags = change === "member-join" ? JSON.stringify(Object.entries(member.tags).sort()) : "";
    this.members.set(member.name, `${change} ${tags}`);
  }
}

/** Checks the invariant by comparing each member's events before and after coalescing. */
export class CoalescersLoseNothing {
  readonly #happened = new Map<string, DerivedState>();
  readonly #delivered = new Map<string, DerivedState>();

  /** Records an event of the member `name` before it enters the coalescers. */
  happened(name: string, event: SerfEvent): void {
    stateOf(this.#happened, name).learn(event);
  }

  /** Records an event that the coalescers of the member `name` delivered to the application. */
  hear(name: string, event: SerfEvent): void {
    stateOf(this.#delivered, name).learn(event);
  }

  /**
   * Forgets the events recorded for a member that has restarted. A restart discards the events
   * buffered in the coalescers, which would otherwise be reported as lost.
   */
  restarted(name: string): void {
    this.#happened.delete(name);
    this.#delivered.delete(name);
  }

  /**
   * Lists the events that a member's coalescers lost, and the events that they delivered although
   * they never happened. Call this after all coalescers have flushed.
   */
  missing(name: string): readonly string[] {
    const [happened, delivered] = [stateOf(this.#happened, name), stateOf(this.#delivered, name)];
    const members = [...happened.members]
      .filter(([member, last]) => delivered.members.get(member) !== last)
      .map(([member, last]) => `${member}: ${last}, told ${delivered.members.get(member)}`);
    const newest = [...happened.newest.values()].flatMap(({ keys }) => [...keys]);
    const events = [...happened.single, ...newest].filter((key) => !delivered.all.has(key));
    const invented = [...delivered.all].filter((key) => !happened.all.has(key));
    return [...members, ...events, ...invented.map((key) => `invented ${key}`)];
  }
}

function stateOf(all: Map<string, DerivedState>, name: string): DerivedState {
  const state = all.get(name) ?? new DerivedState();
  all.set(name, state);
  return state;
}
