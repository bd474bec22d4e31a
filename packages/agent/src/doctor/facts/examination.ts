/** The facts that an examination collects. The rules read nothing else. */
import type { MissingDocument, ServiceJson } from "@x/serf/services";
import type { CompleteAgentConfig } from "../../config/agent-config.ts";
import type { CertificateDates } from "../../formats/certificate-dates.ts";
import type { WriteAccessError } from "../../config/write-access.ts";
import type { Readiness } from "../../readiness.ts";
import type { RpcMember } from "../../rpc/client/client-records.ts";
import type { StateFileErrors } from "../../services/state-file-errors.ts";
import type { LogLine } from "./log-parser.ts";

/** What the doctor needs of a member. One that only the snapshot knows has the status `missing`. */
export type ObservedMember = Pick<RpcMember, "name" | "address" | "port" | "status" | "tags">;

/**
 * What became of a TCP connection.
 *
 * - `refused`: the machine is there, but nothing listens.
 * - `unanswered`: no answer, or no route.
 * - `silent`: the system accepted the connection, but the program did not.
 * - `untried`: this machine could not try it.
 */
export type TcpOutcome = "answers" | "refused" | "unanswered" | "silent" | "untried";

/** Which datagrams between the agent and a member are lost. `lost`: both directions, or it is not known which. */
export type UdpState = "works" | "outward-lost" | "inward-lost" | "lost";

/** What was found out about the datagrams between the agent and one member. */
export interface UdpPath {
  /** Absent if it could not be tested. */
  readonly udp?: UdpState;
  /** The lost direction works between that member and others. */
  readonly worksWithOthers?: boolean;
  /** Of the fastest acknowledgement. */
  readonly delayMs?: number;
  /** A program is there, but it does not accept this agent. */
  readonly refusal?: "key" | "label";
  /** It refuses because of the key, and has none itself. */
  readonly hasNoKey?: boolean;
  /** Set if larger datagrams are sent on this path, and are lost. */
  readonly passingBytes?: number | undefined;
}

/** The way between the agent and one member. */
export type Path = UdpPath & { readonly member: ObservedMember; readonly tcp: TcpOutcome };

/** What the tests of the network have found. */
export interface PathTests {
  /** By the name of the member. */
  readonly paths: ReadonlyMap<string, UdpPath>;
  /** Whether members can open TCP connections to the agent. Absent if that is not known. */
  readonly acceptsTcp?: boolean | undefined;
  /** Whether all members are known to have `packet_size`. Only found out if large packets are lost. */
  readonly canShrinkPackets?: boolean;
  /** Whether long TCP messages are lost where large packets are. */
  readonly areStreamsLost?: boolean;
  readonly unchecked: readonly string[];
}

/** A base chain of nftables that filters packets for or from this machine. */
export interface FirewallChain {
  readonly family: string;
  readonly table: string;
  readonly name: string;
  readonly hook: "input" | "output";
}

/** The network of the agent's machine. */
export interface LocalNetwork {
  /** The addresses of all interfaces that work, each with the name of its interface. */
  readonly interfaces: ReadonlyMap<string, string>;
  /** A connection to the address that the agent announces. */
  readonly tcp: TcpOutcome;
  /** The address from which this machine has reached a member. */
  readonly sourceAddress: string | undefined;
  /** Empty if they cannot be read. */
  readonly chains: readonly FirewallChain[];
}

/** The files and limits of the agent's process. Only Linux shows the limits. */
export interface Host {
  readonly isLinux: boolean;
  readonly pid: number;
  readonly userId: number;
  readonly unwritable: readonly (WriteAccessError & { readonly path: string })[];
  /** The one in `http_cert_file`. */
  readonly certificate?: (CertificateDates & { readonly path: string }) | undefined;
  readonly openFiles?: { readonly count: number; readonly limit: number } | undefined;
  /** Datagrams that the system has dropped at the agent's socket during the examination. */
  readonly droppedCount?: number;
  /** `net.core.rmem_max`. */
  readonly receiveBufferBytes?: number | undefined;
  /** The setting that limits the table of neighbours. */
  readonly neighbours?: { readonly name: string; readonly limit: number } | undefined;
  readonly unchecked: readonly string[];
}

/** The last outcome of a join at one address. */
export type JoinAttempt = Readiness["joinAddresses"][number];

/** All facts about the cluster, as one agent sees it. */
export interface Examination extends Omit<PathTests, "paths"> {
  /** Milliseconds since 1970. */
  readonly nowMs: number;
  readonly self: ObservedMember;
  /** At the end of the examination, with the agent's own member. */
  readonly members: readonly ObservedMember[];
  /** To the other members; in a large cluster, to some of them. */
  readonly paths: readonly Path[];
  readonly isEncrypted: boolean;
  /** The members whose keys have changed, and who have no keyring file. */
  readonly unsavedKeyHolders: readonly string[];
  /** The highest of its Lamport clocks. */
  readonly lamportTime: number;
  readonly healthScore: number;
  /** Absent beside an agent that cannot say. */
  readonly readiness: Readiness | undefined;
  readonly joinAttempts: readonly JoinAttempt[];
  /** Addresses that belong to no living member, but where a program accepts connections; `ip:port`. */
  readonly answeringAddresses: ReadonlySet<string>;
  /** IP addresses of no member, from which connections keep coming. */
  readonly callers: readonly string[];
  /** Absent if the doctor does not run on the agent's machine. */
  readonly network: LocalNetwork | undefined;
  readonly fileFaults?: StateFileErrors | undefined;
  /** Absent, like `settings`, if the agent's process was not found. */
  readonly host: Host | undefined;
  readonly settings: Pick<CompleteAgentConfig, "bind" | "advertise" | "keyringFile"> | undefined;
  /** From level DEBUG: the last few hundred lines, and those written meanwhile. */
  readonly log: readonly LogLine[];
  /** With what the members say of the instances that do not pass. */
  readonly services: readonly ServiceJson[];
  readonly missingDocuments: readonly MissingDocument[];
  /** Why the list of services is not complete. Absent or empty: it is. */
  readonly incomplete?: string;
}

/** Whether a member takes part, as far as the agent knows. */
export function isLiving({ status }: Pick<ObservedMember, "status">): boolean {
  return status === "alive" || status === "leaving";
}

/** Whether a tested member is alive at the end of the run. Never advise `force-leave` for such a member. */
export function isStillAlive({ members }: Pick<Examination, "members">, { member }: Path): boolean {
  return (
    member.status === "alive" &&
    members.some(({ name, status }) => name === member.name && status === "alive")
  );
}
