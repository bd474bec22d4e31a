/** Asks the members which program they run. `telemetry/version-query.ts` has the other side. */
import type { RpcAnswer } from "../../rpc/client/client-records.ts";
import {
  type KeyKeeping,
  VERSION_QUERY,
  type VersionResponse,
} from "../../telemetry/version-query.ts";

/** A member's self-reported software details. All texts come from that member. */
export interface MemberProgram {
  /**
   * Absent if the member did not report it, because it runs HashiCorp Serf, an older release or the
   * library.
   */
  readonly program?: string;
  readonly version?: string;
  readonly runtime?: string;
  readonly packetSizeBytes?: number;
  /** Tells builds of one version apart. */
  readonly build?: string;
  /**
   * How the member's encryption keys persist across a restart: `file`, `configured` or `unsaved`.
   */
  readonly keys?: KeyKeeping;
}

/** A query for all members, with acks. */
export interface AckedQuery {
  readonly name: string;
  readonly ack: true;
  readonly timeoutMs: number;
}

/** What `serf version` prints, in both programs. */
const VERSION_OUTPUT = /^(?:Serf )?v?(\d[\w.+-]{0,40})\r?\nAgent Protocol: /;
const TEXT_LIMIT = 64;
const KEY_KEEPINGS: readonly KeyKeeping[] = ["file", "configured", "unsaved"];

/** Two seconds for up to nine members, and two more for each further digit of their number. */
export function queryTimeoutMs(memberCount: number): number {
  return 2_000 * String(memberCount).length;
}

/**
 * Asks all members which program they run.
 *
 * It ends when all have answered. Members that only acknowledge the query make it last some seconds.
 *
 * @param ask - sends a query, for example `(query) => client.query(query)`.
 * @param names - of the alive members.
 * @returns no entry for a member that the query did not reach.
 */
export async function fetchPrograms(
  ask: (query: AckedQuery) => AsyncIterable<RpcAnswer>,
  names: readonly string[],
): Promise<ReadonlyMap<string, MemberProgram>> {
  const programs = new Map<string, MemberProgram>();
  const waiting = new Set(names);
  const timeoutMs = queryTimeoutMs(names.length);
  for await (const answer of ask({ name: VERSION_QUERY, ack: true, timeoutMs })) {
    if (answer.kind === "response") {
      programs.set(answer.from, readProgram(Buffer.from(answer.payload).toString()));
      waiting.delete(answer.from);
    } else if (!programs.has(answer.from)) programs.set(answer.from, {});
    if (waiting.size === 0) break;
  }
  return programs;
}

/** A handler for all queries may have answered with anything. */
function readProgram(text: string): MemberProgram {
  const printed = VERSION_OUTPUT.exec(text)?.[1];
  if (printed !== undefined) return { version: printed };
  let answer: Partial<Record<keyof VersionResponse, unknown>> | null;
  try {
    answer = JSON.parse(text) as typeof answer;
  } catch {
    return {};
  }
  const { program, version, runtime, packet_size: packetSizeBytes, build } = answer ?? {};
  if (!isShort(program) || !isShort(version) || !isShort(runtime)) return {};
  const size = typeof packetSizeBytes === "number" && { packetSizeBytes };
  const keys = KEY_KEEPINGS.find((each) => each === answer?.keys);
  const more = { ...size, ...(isShort(build) && { build }), ...(keys && { keys }) };
  return { program, version, runtime, ...more };
}

function isShort(value: unknown): value is string {
  return typeof value === "string" && value.length <= TEXT_LIMIT;
}
