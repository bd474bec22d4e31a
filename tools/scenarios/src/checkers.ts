/**
 * Adapters that let an invariant checker written for SWIM or for Serf run on any simulated cluster,
 * whether its members run Serf or only SWIM.
 */
import { Serf } from "@x/serf";
import type { Checker } from "@x/simulator";
import type { Swim } from "@x/swim";
import { swimOf, type Core } from "./cluster.ts";

/** Adapts a Serf invariant checker so that it skips members that run only SWIM. */
export function ofSerf(checker: Checker<Serf>): Checker<Core> {
  return {
    name: checker.name,
    observe: (step) =>
      step.core instanceof Serf ? checker.observe({ ...step, core: step.core }) : undefined,
  };
}

/**
 * Adapts a SWIM invariant checker so that it observes the SWIM core of every member, including
 * members that run Serf on top of it.
 */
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
      const isValid = state === "alive" || (swim.isLeaving && state === "left");
      return isValid ? undefined : `${name} believes itself ${state}`;
    },
  };
}
