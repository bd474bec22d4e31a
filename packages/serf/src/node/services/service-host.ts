/** The interface between `announceService` and an agent that runs the application's member. */
import type { RunningSerf } from "../running-serf.ts";
import type { ServiceList } from "./service-list.ts";

/** An agent that runs a member, and shares that member with the embedding application. */
export interface ServiceHost {
  readonly serviceList: ServiceList;
  /** Makes the member leave, and then waits for the host's event handlers. It is idempotent. */
  leave(): Promise<void>;
}

const hostsByMember = new WeakMap<RunningSerf, ServiceHost>();

/** Registers a member's host. Call it before the application gets the member. */
export function setServiceHost(serf: RunningSerf, host: ServiceHost): void {
  hostsByMember.set(serf, host);
}

/** Returns a member's host, or `undefined` if the application runs the member itself. */
export function serviceHostOf(serf: RunningSerf): ServiceHost | undefined {
  return hostsByMember.get(serf);
}
