/** Invariant: a member list rebuilt from member events eventually equals `members()`. */
import type { Member, Serf, SerfEvent } from "@x/serf";

export class MemberListFromEvents {
  readonly #lists = new Map<string, Map<string, Member>>();

  hear(name: string, event: SerfEvent): void {
    if (!("members" in event)) return;
    const list = this.#lists.get(name) ?? new Map<string, Member>();
    this.#lists.set(name, list);
    for (const member of event.members) {
      if (event.kind === "member-reap") list.delete(member.name);
      else list.set(member.name, member);
    }
  }

  restarted(name: string): void {
    this.#lists.delete(name);
  }

  /**
   * Compares the list rebuilt from a member's events with its actual member list. Call this after
   * the cluster has settled.
   */
  differences(core: Serf): readonly string[] {
    const built = textOf([...(this.#lists.get(core.name)?.values() ?? [])]);
    const real = textOf(core.members());
    return built === real ? [] : [`the events of ${core.name} give ${built}, but it lists ${real}`];
  }
}

/**
 * Formats a member list for comparison. The tags of failed and left members are omitted, because a
 * late intent or tag update may still change their records.
 */
function textOf(members: readonly Member[]): string {
  const lines = members.map(({ name, status, tags }) =>
    status === "failed" || status === "left"
      ? `${name} ${status}`
      : `${name} ${status} ${JSON.stringify(tags)}`,
  );
  return lines.toSorted().join(", ");
}
