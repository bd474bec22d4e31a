/**
 * Tests connectivity using only what every agent offers over RPC: gossiped queries and the log.
 * `path-tests-by-probe.ts` is more precise, but must run inside the agent.
 */
import { RpcError } from "../../rpc/client/rpc-error.ts";
import { isLiving, type PathTests, type TcpOutcome, type UdpPath } from "../facts/doctor-facts.ts";
import {
  failedPings,
  isSendingForbidden,
  keyMismatchAddresses,
  type LogLine,
  readLog,
} from "../facts/log-parser.ts";
import { formatEndpoint } from "../facts/quoting.ts";
import { type Acks, isOnTime, pingAll, type PingOptions } from "./reachability-query.ts";
import type { PathTestInput, DoctorTarget } from "./doctor-target.ts";

const RELAY_FACTOR = 3;
/** The minimum number of failed direct pings within 30 s that indicates a broken path. */
const LOST_PINGS = 2;
/**
 * Half of the 30 pings that an agent sends in 30 s by default.
 *
 * The path to a peer counts as broken only if at least half of the pings to that peer fail. The
 * pings are spread over all peers, so the threshold is this number divided by the number of peers:
 * five failures with three peers, for example. The threshold is never below `LOST_PINGS`.
 */
const HALF_OF_PINGS = 15;

/**
 * The combined length of the agent's name and the padding in the large ping query, which tests
 * whether large packets get through. The padding is a tag filter. At this length, the whole query
 * just fits the default size limit of 1,024 bytes, even with an IPv6 address.
 */
const LARGE_FILTER_CHARACTERS = 860;
/**
 * The packet size that the doctor reports as working if a member acks small ping queries but not
 * large ones. It is an assumption, because these tests cannot measure the real limit.
 */
const ASSUMED_PASSING_BYTES = 850;
/**
 * The large ping query gets this multiple of the normal timeout, because it spreads more slowly
 * than a small query. Among four members on a busy machine, it takes 0.3 to 0.8 s.
 */
const LARGE_TIME_FACTOR = 2;
/**
 * The number of consecutive test rounds that a member must fail to be reported as losing large
 * packets. It fails a round if its ack is on time for a small query, but not for a large query.
 */
const LARGE_ROUNDS = 3;

type Ping = (options: PingOptions) => Promise<Acks>;

/**
 * Infers the state of the UDP path to each target from query acks and from failed pings in the
 * agent's log.
 *
 * @throws the client's error if the agent does not respond.
 */
export async function queryPaths(
  doctorTarget: Pick<DoctorTarget, "sendQuery" | "log">,
  { self, members, targets, gossipAcks, contacts }: PathTestInput,
): Promise<PathTests> {
  const alive = members.filter(isLiving).map(({ name }) => name);
  const ping: Ping = (options) => pingAll(doctorTarget.sendQuery, alive, options);
  // Wait for each query to finish before sending the next. Gossip would pack concurrent queries
  // into the same packet, which would then not have the size that is being tested.
  const direct = await gossipAcks;
  const relayFactor = Math.min(RELAY_FACTOR, alive.length - 1);
  const relayed = alive.every((name) => direct.has(name)) ? direct : await ping({ relayFactor });
  const ackedOnTime = alive.filter((name) => name !== self.name && isOnTime(direct, name));
  const largePacketLosses = await findLargeLosses(ackedOnTime, ping, self.name);

  const log = readLog(doctorTarget.log());
  const [lostPings, otherKeys] = [failedPings(log), keyMismatchAddresses(log)];
  const minLostPings = Math.max(LOST_PINGS, HALF_OF_PINGS / (alive.length - 1));
  const pathOf = (name: string): UdpPath => {
    const ack = direct.get(name);
    if (ack === undefined && !relayed.has(name)) {
      return { udp: isSendingForbidden(log) ? "outward-lost" : "lost" };
    }
    const arePingsLost = (lostPings.get(name) ?? 0) >= minLostPings;
    if (ack === undefined || (!ack.isOnTime && arePingsLost)) {
      return { udp: "inward-lost", worksWithOthers: true };
    }
    if (arePingsLost) return { udp: "outward-lost", worksWithOthers: true };
    const large = largePacketLosses?.has(name) === true && { passingBytes: ASSUMED_PASSING_BYTES };
    return { udp: "works", delayMs: ack.delayMs, ...large };
  };
  const tcp = await contacts;
  const paths = new Map(
    targets.map((member): [string, UdpPath] => {
      const path = isLiving(member) ? pathOf(member.name) : {};
      const hasOtherKey =
        path.udp !== "works" &&
        otherKeys.has(member.address) &&
        isKeyErrorOf(member, { log, members, tcp: tcp.get(member.name) });
      return [member.name, hasOtherKey ? { ...path, refusal: "key" } : path];
    }),
  );
  const sizes =
    largePacketLosses === undefined ? "Large packets" : "Packets of more than 1,000 bytes";
  const unchecked = [
    `${sizes}, and inbound TCP connections: this agent does not support these tests. Run serf doctor against a current TypeScript agent.`,
  ];
  return { paths, unchecked: alive.length > 1 ? unchecked : [] };
}

interface KeyErrorFacts extends Pick<PathTestInput, "members"> {
  readonly log: readonly LogLine[];
  readonly tcp: TcpOutcome | undefined;
}

/**
 * Whether the key errors from a member's IP address come from that member, and not from another
 * agent on its machine. An inbound TCP connection has an ephemeral port, so its error counts only if
 * the member is alone at the address and may be running.
 */
function isKeyErrorOf(
  member: PathTestInput["members"][number],
  { log, members, tcp }: KeyErrorFacts,
): boolean {
  const endpoint = formatEndpoint(member);
  const withEndpoint = log.filter(
    ({ text }) => text.endsWith(` from=${endpoint}`) || text.includes(` to join ${endpoint}: `),
  );
  if (keyMismatchAddresses(withEndpoint).has(member.address)) return true;
  const ofInboundTcp = log.filter(({ text }) => text.includes("memberlist: failed to receive: "));
  if (!keyMismatchAddresses(ofInboundTcp).has(member.address)) return false;
  const isShared = members.some(
    ({ name, address, status }) =>
      name !== member.name && address === member.address && status !== "left",
  );
  return !isShared && (tcp === "answers" || (tcp !== "refused" && isLiving(member)));
}

/**
 * Builds a tag filter that pads the ping query to a large size. A payload cannot serve as padding,
 * because agents accept the ping query only if its payload is empty.
 *
 * The filter matches every member, including members without the tag. Its content is random, so
 * that compression cannot shrink it.
 */
function largeFilter(agentName: string): Readonly<Record<string, string>> {
  const length = Math.max(1, LARGE_FILTER_CHARACTERS - Buffer.byteLength(agentName));
  const bytes = crypto.getRandomValues(new Uint8Array(length));
  return { _: `[${Buffer.from(bytes).toString("base64").slice(0, length)}]*` };
}

/**
 * Returns the members that ack small queries on time but not large ones. Returns `undefined` if the
 * agent's `query_size_limit` is too low to send the large query.
 */
async function findLargeLosses(
  names: readonly string[],
  ping: Ping,
  agentName: string,
): Promise<ReadonlySet<string> | undefined> {
  let suspects = names;
  for (let round = 0; round < LARGE_ROUNDS && suspects.length > 0; round += 1) {
    let large: Acks;
    try {
      const filterTags = largeFilter(agentName);
      large = await ping({ filterTags, only: suspects, timeFactor: LARGE_TIME_FACTOR });
    } catch (error) {
      if (error instanceof RpcError && error.code === "remote") return undefined;
      throw error;
    }
    const late = suspects.filter((name) => !isOnTime(large, name));
    // Control test: keep only the members that ack a small query on time. The rest are busy, or
    // lose packets of every size.
    const small = late.length === 0 ? large : await ping({ only: late });
    suspects = late.filter((name) => isOnTime(small, name));
  }
  return new Set(suspects);
}
