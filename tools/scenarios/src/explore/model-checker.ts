/** A bounded model checker: breadth-first search over the states of a three-member cluster. */
import { ThreeMemberModel, type Budget, type Choice } from "./three-member-model.ts";

interface ExhaustiveResult {
  /** How many different states were visited. */
  readonly stateCount: number;
  /** The number of transitions taken, including transitions to already visited states. */
  readonly transitionCount: number;
  /**
   * The depth up to which the search was exhaustive: every state that is reachable within this many
   * transitions was visited. `Infinity` if all reachable states were visited.
   */
  readonly completeDepth: number;
  readonly eventCounts: {
    readonly suspicions: number;
    readonly deaths: number;
    readonly refutations: number;
  };
  /** The first invariant violation found, and the shortest path that leads to it. */
  readonly violation: { readonly what: string; readonly path: readonly Choice[] } | undefined;
}

/** A node of the search tree: a parent state and the transition taken from it. */
interface Visit {
  readonly choice: Choice | undefined;
  readonly before: Visit | undefined;
  /**
   * A model that is already in this node's state. If none is cached, the state is rebuilt by
   * replaying the transitions from the root.
   */
  world: ThreeMemberModel | undefined;
}

/**
 * The maximum number of models that are kept in memory for each search depth. Any other state is
 * rebuilt by replaying the transitions that led to it.
 */
const MAX_CACHED_MODELS = 1_500;

/** Searches until it finds a violation, runs out of states, or hits the depth or state limit. */
export function exploreAll(
  budget: Budget,
  {
    forbid,
    maxDepth,
    progress,
    stateLimit,
  }: {
    readonly maxDepth: number;
    readonly stateLimit: number;
    /** An extra invariant, used to test the search. Returns a message for a forbidden state. */
    readonly forbid?: (world: ThreeMemberModel) => string | undefined;
    readonly progress?: (stateCount: number, depth: number) => void;
  },
): ExhaustiveResult {
  const first = new ThreeMemberModel(budget);
  const seen = new Set<string>([first.key()]);
  const eventCounts = { suspicions: 0, deaths: 0, refutations: 0 };
  let level: Visit[] = [{ choice: undefined, before: undefined, world: undefined }];
  let transitionCount = 0;
  const result = (
    completeDepth: number,
    violation?: ExhaustiveResult["violation"],
  ): ExhaustiveResult => {
    return { stateCount: seen.size, transitionCount, completeDepth, eventCounts, violation };
  };
  if (first.violation !== undefined) return result(0, { what: first.violation, path: [] });
  for (let depth = 0; depth < maxDepth && level.length > 0; depth += 1) {
    const next: Visit[] = [];
    for (const visit of level) {
      const path = pathTo(visit);
      let fresh: ThreeMemberModel | undefined = visit.world ?? replayPath(budget, path);
      visit.world = undefined;
      for (const choice of fresh.choices()) {
        const world = fresh ?? replayPath(budget, path);
        fresh = undefined;
        const before = { ...world.eventCounts };
        world.apply(choice);
        transitionCount += 1;
        for (const what of ["suspicions", "deaths", "refutations"] as const) {
          eventCounts[what] += world.eventCounts[what] - before[what];
        }
        const what = world.violation ?? forbid?.(world);
        if (what !== undefined) {
          return result(depth, { what, path: [...path, choice] });
        }
        const key = world.key();
        if (seen.has(key)) continue;
        seen.add(key);
        next.push({
          choice,
          before: visit,
          world: next.length < MAX_CACHED_MODELS ? world : undefined,
        });
        if (seen.size % 1_000 === 0) progress?.(seen.size, depth + 1);
        if (seen.size >= stateLimit) return result(depth);
      }
    }
    level = next;
    if (level.length === 0) return result(Infinity);
  }
  return result(maxDepth);
}

function replayPath(budget: Budget, path: readonly Choice[]): ThreeMemberModel {
  const world = new ThreeMemberModel(budget);
  for (const choice of path) world.apply(choice);
  return world;
}

function pathTo(visit: Visit): Choice[] {
  const path: Choice[] = [];
  for (let at: Visit | undefined = visit; at?.choice !== undefined; at = at.before)
    path.push(at.choice);
  return path.reverse();
}
