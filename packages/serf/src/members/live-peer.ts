import type { Member as SwimMember } from "@x/swim";
import type { SerfContext } from "../serf-context.ts";

/** Picks an alive or suspect peer at random, or returns `undefined` if there is none. O(n). */
export function chooseLivePeer(context: SerfContext): SwimMember | undefined {
  const peers = context.swim.members().filter((member) => member.name !== context.name);
  return peers[Math.floor(context.random() * peers.length)];
}
