/** Checks the order of joins and departures within one coalescing window. */
import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MemberCoalescer } from "../../src/coalesce/member-coalescer.ts";
import type { Member } from "../../src/member.ts";
import type { MemberEventKind } from "../../src/serf-event.ts";
import { member, memberEvent } from "../support/members.ts";

type Step = readonly [MemberEventKind, Member];

/** A known member, a new member that has nothing in common with it, and how the former departs. */
interface Cast {
  readonly old: Member;
  readonly fresh: Member;
  readonly departure: readonly Step[];
}

const join = (joiner: Member): Step => ["member-join", joiner];

const SCENARIOS = {
  join: ({ fresh }) => [join(fresh)],
  departure: ({ departure }) => departure,
  "make before break": ({ old, fresh, departure }) => [
    ["member-update", old],
    join(fresh),
    ...departure,
  ],
  "restart under a new name": ({ old, fresh, departure }) =>
    departure.toSpliced(1, 0, join({ ...old, name: fresh.name })),
  "restart that is detected late": ({ old, fresh, departure }) => [
    join({ ...old, name: fresh.name }),
    ...departure,
  ],
  "takeover of a tag": ({ old, fresh, departure }) =>
    departure.toSpliced(1, 0, join({ ...fresh, tags: old.tags })),
  "restart in place": ({ old, departure }) => [...departure, join(old)],
  "restart elsewhere": ({ old, fresh, departure }) => [
    ...departure,
    join({ ...old, endpoint: fresh.endpoint }),
  ],
} satisfies Record<string, (cast: Cast) => readonly Step[]>;

const scenario = fc.record({
  play: fc.constantFrom(...Object.values(SCENARIOS)),
  kinds: fc.constantFrom<readonly MemberEventKind[]>(
    ["member-leave"],
    ["member-failed"],
    ["member-failed", "member-leave"],
    ["member-leave", "member-reap"],
  ),
  times: fc.array(fc.nat(20), { minLength: 4, maxLength: 4 }),
});

/** Up to four interleaved scenarios, whose members differ either by IP address or by port. */
const windows = fc
  .tuple(fc.array(scenario, { minLength: 1, maxLength: 4 }), fc.boolean())
  .map(([scenarios, sharesIp]) => {
    const numbered = (id: number): Member =>
      member(`web-${id}`, {
        tags: { slot: `${id}` },
        ...(sharesIp ? { port: 7_000 + id } : { address: `fd00::1:${id}` }),
      });
    const timed = scenarios.flatMap(({ play, kinds, times }, id) => {
      const old = numbered(id);
      const departure = kinds.map((kind): Step => [kind, old]);
      const ascending = times.toSorted((a, b) => a - b);
      const steps: readonly Step[] = play({ old, fresh: numbered(10 + id), departure });
      return steps.map((step, index) => ({ step, time: ascending[index] ?? 0 }));
    });
    return {
      known: scenarios.map((_, id) => numbered(id)),
      arrived: timed.toSorted((a, b) => a.time - b.time).map(({ step }) => step),
    };
  });

function coalesce(known: readonly Member[], arrived: readonly Step[]): Step[] {
  const coalescer = new MemberCoalescer();
  coalescer.add(memberEvent("member-join", ...known));
  coalescer.take();
  for (const step of arrived) coalescer.add(memberEvent(...step));
  return coalescer.take().flatMap(({ kind, members }) => members.map((one): Step => [kind, one]));
}

const isJoin = ([kind]: Step): boolean => kind === "member-join";
const isDeparture = ([kind]: Step): boolean => kind === "member-leave" || kind === "member-failed";
const nameOf = ({ name }: Member): string => name;
const endpointOf = ({ endpoint }: Member): string => `${endpoint.address} ${endpoint.port}`;

/** The list that a pair of add and remove handlers ends up with. */
function listAfter(steps: readonly Step[], keyOf: (one: Member) => unknown): Set<Member> {
  const list = new Map<unknown, Member>();
  for (const step of steps) {
    if (isJoin(step)) list.set(keyOf(step[1]), step[1]);
    if (isDeparture(step)) list.delete(keyOf(step[1]));
  }
  return new Set(list.values());
}

describe("a coalescing window", () => {
  it.each([
    ["name", nameOf],
    ["endpoint", endpointOf],
    ["a tag that is handed over", ({ tags }: Member) => tags["slot"]],
  ])("leaves exactly the live members in a list that is keyed by %s", async (_, keyOf) => {
    await fc.assert(
      fc.property(windows, ({ known, arrived }) => {
        const list = listAfter([...known.map(join), ...coalesce(known, arrived)], keyOf);

        expect(list).toEqual(listAfter([...known.map(join), ...arrived], nameOf));
      }),
      { numRuns: runCount(2_000) },
    );
  });

  it("delivers a departure before the joins only if it precedes one or shares its endpoint", async () => {
    await fc.assert(
      fc.property(windows, ({ known, arrived }) => {
        const delivered = coalesce(known, arrived);
        const joins = delivered.filter(isJoin);
        const arrivalOf = ([, subject]: Step, isWanted: (step: Step) => boolean): number =>
          arrived.findIndex((step) => isWanted(step) && step[1] === subject);

        for (const departure of delivered.filter(isDeparture)) {
          const comesFirst = joins.some(
            (each) =>
              arrivalOf(departure, isDeparture) < arrivalOf(each, isJoin) ||
              endpointOf(departure[1]) === endpointOf(each[1]),
          );
          const laterJoins = delivered.slice(delivered.indexOf(departure)).filter(isJoin);
          expect(laterJoins).toEqual(comesFirst ? joins : []);
        }
      }),
      { numRuns: runCount(2_000) },
    );
  });
});
