/** Failed members as a source of addresses, since they may have been cut off and not dead. */
import { endpointText } from "@x/swim/address/internal";
import type { RegistryEntry } from "../members/member-registry.ts";
import type { Membership } from "../members/membership.ts";
import type { SerfContext } from "../serf-context.ts";
import type { AddressSource } from "./address-search.ts";

/** The whole cluster tries each one about once per `reconnectIntervalMs`. Source: Serf specification §15. */
export function failedMembers(
  context: SerfContext,
  membership: Membership,
): AddressSource<RegistryEntry> {
  return {
    nextWaitMs: () => context.options.reconnectIntervalMs,
    // A held member (`flap-damping.ts`) is reachable.
    due: () => [...context.registry.failed].filter(({ name }) => !membership.isHeld(name)),
    tryingMembers: (failedCount) => failedCount,
    contact({ name, swimMember: { endpoint } }, nowMs) {
      context.report({ kind: "reconnect-attempted", name, endpoint });
      const target = { name, endpoint, text: `${name}/${endpointText(endpoint)}` };
      membership.joinAgain(target, nowMs, () =>
        context.report({ kind: "reconnected", name, endpoint }),
      );
    },
  };
}
