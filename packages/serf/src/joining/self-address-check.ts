/**
 * Notices a member whose address leads to this member's own machine.
 *
 * Every Vagrant machine has 10.0.2.15, and every Docker host 172.17.0.1. Two members that announce such an address
 * can join, since a join goes to the address that the operator names. But then each pings itself, and fails the other.
 */
import type { Endpoint } from "@x/swim";
import { isLoopback } from "@x/swim/address/internal";

/** Whether another member announces this one's own address and port, or loopback while this one does not. @internal */
export function pointsToLocalMachine(other: Endpoint, own: Endpoint): boolean {
  const isSame = other.address === own.address && other.port === own.port;
  return isSame || (isLoopback(other.address) && !isLoopback(own.address));
}
