/** Adapters that let SWIM and Serf invariant checkers run on either kind of cluster. */
import { Serf } from "@x/serf";
import type { Checker } from "@x/simulator";
import type { Swim } from "@x/swim";
import { swimOf, type Core } from "./cluster.ts";

/** Runs a checker for Serf on all members that have Serf. */
export function ofSerf(checker: Checker<Serf>): Checker<Core> {
  return {
    name: checker.name,
    observe: (step) =>
      step.core instanceof Serf ? checker.observe({ ...step, core: step.core }) : undefined,
  };
}

/** Runs a checker for SWIM on the SWIM core of every member. */
export function ofSwim(checker: Checker<Swim>): Checker<Core> {
  return {
    name: checker.name,
    observe: (step) => checker.observe({ ...step, core: swimOf(step.core) }),
  };
}

/** Checks that every member sees itself as `alive`, or as `left` during a graceful leave. */
export function believesInItself(): Checker<Core> {
  return {
    name: "believes in itself",
    observe({ core, name }) {
      const swim = swimOf(core);
      const { state } = swim.localMember;
      const isRight = state === "alive" || (swim.isLeaving && state === "left");
      return isRight ? undefined : `${name} believes itself ${state}`;
    },
  };
}
