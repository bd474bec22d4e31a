/**
 * Checks that the broadcast queue, member table, health score and datagram sizes stay within their
 * limits. Source: behaviour specification §14.
 */
import type { Checker } from "@x/simulator";
import type { Swim, SwimOptions } from "@x/swim";

/**
 * The number of simulation steps between two checks of the datagram sizes. That check is too slow
 * to run after every step.
 */
const STEPS_BETWEEN_TRAFFIC = 64;

/**
 * Creates the checker for the limits in `options`.
 *
 * @param tooLargeCount - Returns how many of a member's datagrams exceeded the path MTU.
 */
export function limitsHold(
  options: SwimOptions,
  tooLargeCount: (name: string) => number,
): Checker<Swim> {
  const { awarenessMaxMultiplier, broadcastQueueLimit, memberLimit } = options;
  let stepCount = 0;
  return {
    name: "limits hold",
    observe({ name, core }) {
      // The depth may exceed the limit by 8, because it includes a separate eight-slot queue for
      // claims about the local member.
      const depth = core.broadcastQueueDepth;
      if (depth > broadcastQueueLimit + 8) return `${name} holds ${depth} rumours`;
      if (core.estimatedSize > memberLimit) return `${name} holds ${core.estimatedSize} records`;
      const { healthScore } = core;
      if (healthScore < 0 || healthScore >= awarenessMaxMultiplier) {
        return `${name} has a health score of ${healthScore}`;
      }
      stepCount += 1;
      if (stepCount % STEPS_BETWEEN_TRAFFIC !== 0) return undefined;
      const tooLarge = tooLargeCount(name);
      return tooLarge === 0 ? undefined : `${name} sent ${tooLarge} datagrams above the limit`;
    },
  };
}
