/**
 * Tests the paths to other members from inside one of our agents: each direction by itself, with small
 * and with the largest packets. The other members may be HashiCorp's.
 */
import { isLiving, type PathTests, type UdpPath, type UdpState } from "../facts/examination.ts";
import { isUnencryptedResponse, KEY_ERRORS } from "../facts/log-parser.ts";
import { formatNameList } from "../facts/quoting.ts";
import { type Ask, pingAll } from "./reachability-query.ts";
import { fetchPrograms, type MemberProgram } from "./member-versions.ts";
import { findPassingSizes } from "./path-mtu.ts";
import type { PathTestInput } from "./doctor-target.ts";
import type { Probe, Prober } from "./prober.ts";

/** The parts of the agent that send. */
export interface ProbeParts {
  readonly probe: Prober;
  readonly ask: Ask;
  /** The agent's `packet_size`. */
  readonly packetSizeBytes: number;
  /** How many TCP connections the member has accepted so far. */
  readonly acceptedCount: () => number;
}

type Programs = () => Promise<ReadonlyMap<string, MemberProgram>>;

const RELAY_FACTOR = 3;
/**
 * Up to this cluster size, every member relays the ack of an unreachable member. Random relays often
 * miss the few members that reach both sides.
 */
const FULL_RELAY_LIMIT = 16;
/** Too long for a datagram with any usual `packet_size`, so our members send it over TCP. */
const STREAM_BYTES = 4_000;
/** So many members are asked to open a connection. One that succeeds is enough. */
const DIAL_BACK_LIMIT = 8;
const HANDSHAKE: Probe = { path: "handshake", timeoutsMs: [3_000] };
const KEY_FAILURE = new RegExp(`^(?:malformed|remote-error): .*(?:${KEY_ERRORS})`);

/** @throws if the member has shut down. */
export async function probePaths(
  { probe, ask, packetSizeBytes, acceptedCount }: ProbeParts,
  { members, targets, heard, contacts }: PathTestInput,
): Promise<PathTests> {
  const alive = members.filter(isLiving).map(({ name }) => name);
  const acceptedBefore = acceptedCount();
  let asked: ReturnType<Programs> | undefined;
  const programs: Programs = () => (asked ??= fetchPrograms(ask, alive));
  const living = targets.filter(isLiving).map(({ name }) => name);
  const [acked, tcp] = await Promise.all([probe(living, { path: "outward" }), contacts]);
  const answers = (name: string): boolean => tcp.get(name) === "answers";
  const former = targets.filter((member) => !isLiving(member));
  const absent = former.map(({ name }) => name).filter(answers);
  const silent = living.filter((name) => !acked.has(name));
  const relayFactor = Math.min(RELAY_FACTOR, alive.length - 1);
  const cut = silent.filter((name) => tcp.get(name) === "unanswered");
  const [inward, relayed, roundabout, returned, handshakes] = await Promise.all([
    probe(living.filter(answers), { path: "inward" }),
    probe([...silent.filter(answers), ...cut], { path: "outward", relayFactor }),
    // Others carry both the query and its ack.
    pingAll(ask, alive, {
      relayFactor: alive.length <= FULL_RELAY_LIMIT ? alive.length - 1 : relayFactor,
      only: cut,
    }),
    probe(absent, { path: "outward" }),
    probe([...silent.filter(answers), ...absent], HANDSHAKE),
  ]);
  const { areStreamsLost, passing, undecided } = await findPassingSizes({
    probe,
    programs,
    ownBytes: packetSizeBytes,
    outward: [...acked.keys()],
    inward: [...inward.keys()].filter((name) => acked.has(name)),
  });
  const gossiped = await heard;

  const pathOf = (name: string): UdpPath => {
    const ack = acked.get(name) ?? returned.get(name);
    if (ack) return { udp: "works", delayMs: ack.delayMs, passingBytes: passing.get(name) };
    const failure = handshakes.get(name)?.failure ?? "";
    const refusal = refusalOf(failure);
    if (refusal !== undefined)
      return { udp: "lost", refusal, hasNoKey: isUnencryptedResponse(failure) };
    if (cut.includes(name)) {
      // A gossiped query finds a way there, and its ack comes back directly.
      const [outward, isHeard] = [relayed.has(name), !relayed.has(name) && gossiped.has(name)];
      const worksWithOthers = outward || isHeard || roundabout.has(name);
      return { udp: stateOf({ outward, inward: isHeard }), worksWithOthers };
    }
    // Without datagrams from there, an ack of the gossiped query came over TCP. One of our members
    // sends that after the agent has asked it again, in a datagram.
    const isReached = relayed.has(name) || (gossiped.has(name) && !inward.has(name));
    const worksWithOthers = inward.has(name) ? gossiped.has(name) : relayed.has(name);
    return { udp: stateOf({ outward: isReached, inward: inward.has(name) }), worksWithOthers };
  };
  const paths = new Map(targets.map(({ name }) => [name, pathOf(name)]));
  const isLossy = (name: string): boolean => passing.has(name) || undecided.includes(name);
  const callers = living.filter(answers);
  const [clear, lossy] = [callers.filter((name) => !isLossy(name)), callers.filter(isLossy)];
  const testCalls = (names: readonly string[]): Promise<boolean | undefined> =>
    testInboundTcp(probe, programs, names.slice(0, DIAL_BACK_LIMIT), inward);
  let acceptsTcp = await testCalls(clear);
  if (acceptsTcp === undefined && lossy.length > 0 && acceptedCount() === acceptedBefore) {
    // Long messages over TCP may be lost where large datagrams are. So only a member that gets the
    // request can be asked, and a connection that it opens counts without its message.
    const request: Probe = { path: "stream", packetBytes: STREAM_BYTES };
    const reached = await probe(lossy.slice(0, DIAL_BACK_LIMIT), request);
    const hasCalled = await testCalls([...reached.keys()]);
    acceptsTcp = acceptedCount() > acceptedBefore || hasCalled;
  }
  const known = passing.size === 0 ? undefined : await programs();
  // A member relays nothing to an agent that it does not know under this name and address.
  const untested = [
    ...undecided,
    ...[...acked.keys()].filter((name) => answers(name) && !inward.has(name)),
  ];
  const why =
    "the test request did not get through. If large TCP messages are also lost on that path, correct its MTU";
  return {
    paths,
    acceptsTcp,
    areStreamsLost,
    canShrinkPackets: alive.every((name) => known?.get(name)?.packetSizeBytes !== undefined),
    unchecked:
      untested.length === 0 ? [] : [`Large packets from ${formatNameList(untested)}: ${why}.`],
  };
}

function stateOf({ outward, inward }: Record<"outward" | "inward", boolean>): UdpState {
  if (outward) return inward ? "works" : "inward-lost";
  return inward ? "outward-lost" : "lost";
}

function refusalOf(failure: string): UdpPath["refusal"] {
  if (KEY_FAILURE.test(failure)) return "key";
  // A member hangs up without a word if the label is not its own.
  return /^(?:closed|reset): /.test(failure) ? "label" : undefined;
}

/**
 * HashiCorp's members answer in fragments of a datagram, so neither their answer nor their silence
 * says anything about TCP. Who is one of ours is asked only if some member stays silent.
 *
 * @param relaying - the members that have passed the same test with a datagram.
 */
async function testInboundTcp(
  probe: Prober,
  programs: Programs,
  names: readonly string[],
  relaying: ReadonlyMap<string, unknown>,
): Promise<boolean | undefined> {
  const passed = await probe(names, { path: "inward", packetBytes: STREAM_BYTES });
  const silent = names.filter((name) => relaying.has(name) && !passed.has(name));
  if (silent.length === 0) return passed.size > 0 ? true : undefined;
  const known = await programs();
  const isOurs = (name: string): boolean => known.get(name)?.program !== undefined;
  if ([...passed.keys()].some(isOurs)) return true;
  return silent.some(isOurs) ? false : undefined;
}
