/** Services as `serf services -format=json` and the HTTP API show them. */
import type { InstanceState, Service, ServiceInstance, TaggedMember } from "@x/serf/services";
import { joinHostPort } from "../go-text/host-port.ts";
import { sortedKeys } from "../go-text/json.ts";

/** A member with its IP address as text. */
export type AddressedMember = TaggedMember & { readonly address: string };

/** One service on one member. */
export interface InstanceJson {
  /** The name of the member. */
  readonly name: string;
  readonly ip: string;
  readonly port: number | null;
  /** `ip:port`, IPv6 in brackets; only the IP address if there is no port. */
  readonly address: string;
  readonly state: InstanceState;
  readonly tags: Readonly<Record<string, string>>;
  /** Why it is drained, if it is. */
  readonly reason?: string;
  /** The last output of its check, if that was fetched. */
  readonly output?: string;
}

/** A service with its instances in every state. */
export interface ServiceJson {
  readonly name: string;
  readonly usable: number;
  readonly total: number;
  readonly instances: readonly InstanceJson[];
}

/** @param outputs - from `fetchCheckOutputs`. */
export function serviceJson(
  { name, instances, usableCount }: Service<AddressedMember>,
  outputs?: ReadonlyMap<ServiceInstance, string>,
): ServiceJson {
  return {
    name,
    usable: usableCount,
    total: instances.length,
    instances: instances.map((instance) => {
      const { member, port, state, drainReason } = instance;
      const output = outputs?.get(instance);
      return {
        name: member.name,
        ip: member.address,
        port: port ?? null,
        address: port === undefined ? member.address : joinHostPort(member.address, port),
        state,
        tags: sortedKeys(member.tags),
        ...(drainReason !== undefined && { reason: drainReason }),
        ...(output !== undefined && { output }),
      };
    }),
  };
}
