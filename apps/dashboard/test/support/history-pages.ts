import type { Fact, HistoryPage } from "@x/services/internal";

/** Builds the first page of a history that began at time 0. */
export function firstPage(facts: readonly (readonly [atMs: number, Fact])[]): HistoryPage {
  const records = facts.map(([atMs, fact], index) => {
    const queue = "payload" in fact ? ("messages" as const) : ("members" as const);
    return { id: index + 1, atMs, queue, ...fact };
  });
  return { cursor: "", isFirst: true, startMs: 0, dropped: {}, records };
}
