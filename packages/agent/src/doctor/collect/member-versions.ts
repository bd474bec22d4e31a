/**
 * Queries members for their software versions. The responder is in `telemetry/version-query.ts`.
 */
import type { RpcAnswer } from "../../rpc/client/client-records.ts";
import {
  type KeyPersistence,
  VERSION_QUERY,
  type VersionResponse,
} from "../../telemetry/version-query.ts";

/** A member's self-reported software details. Treat all strings as untrusted input. */
export interface MemberProgram {
  /**
   * The name of the Serf implementation. Absent if the member does not report one: HashiCorp Serf
   * and applications that embed the library do not.
   */
  readonly program?: string;
  readonly version?: string;
  readonly runtime?: string;
  readonly packetSizeBytes?: number;
  /** Distinguishes different builds of the same version. */
  readonly build?: string;
  /**
   * Whether the member's encryption keys survive a restart.
   *
   * - `file`: the member saves every key change in a keyring file.
   * - `configured`: the member has only `encrypt_key`, and its keys have not changed.
   * - `unsaved`: the member has only `encrypt_key`, and a restart would undo a key change.
   */
  readonly keys?: KeyPersistence;
  /** Whether the member's keyring file was overwritten or removed, and lacks the keys in use. */
  readonly hasOutdatedKeyring?: boolean;
  /** Present if the member accepts unencrypted messages from any address. */
  readonly acceptsPlainText?: true;
}

/** A query that goes to all members and asks each one for an acknowledgement. */
export interface AckedQuery {
  readonly name: string;
  readonly ack: true;
  readonly timeoutMs: number;
}

/** Matches the output of `serf version`, from this implementation or from HashiCorp Serf. */
const VERSION_OUTPUT = /^(?:Serf )?v?(\d[\w.+-]{0,40})\r?\nAgent Protocol: /;
const TEXT_LIMIT = 64;
const KEY_PERSISTENCE_VALUES: readonly KeyPersistence[] = ["file", "configured", "unsaved"];

/**
 * Scales the timeout with the cluster size: 2 s for up to 9 members, 4 s for up to 99, and so on.
 */
export function queryTimeoutMs(memberCount: number): number {
  return 2_000 * String(memberCount).length;
}

/**
 * Queries all members for their Serf implementation and version.
 *
 * Resolves as soon as every member has responded. If a member only acknowledges the query, the call
 * waits for the query timeout of a few seconds.
 *
 * @param ask - sends a query, for example `(query) => client.query(query)`.
 * @param names - the names of the alive members.
 * @returns the details by member name, omitting members that the query did not reach.
 */
export async function fetchPrograms(
  ask: (query: AckedQuery) => AsyncIterable<RpcAnswer>,
  names: readonly string[],
): Promise<ReadonlyMap<string, MemberProgram>> {
  const programs = new Map<string, MemberProgram>();
  const waiting = new Set(names);
  const timeoutMs = queryTimeoutMs(names.length);
  for await (const reply of ask({ name: VERSION_QUERY, ack: true, timeoutMs })) {
    if (reply.kind === "response") {
      programs.set(reply.from, readProgram(Buffer.from(reply.payload).toString()));
      waiting.delete(reply.from);
    } else if (!programs.has(reply.from)) programs.set(reply.from, {});
    if (waiting.size === 0) break;
  }
  return programs;
}

/**
 * Parses a response to the version query. The text can be anything, because it may come from a
 * member's handler script that responds to every query.
 */
function readProgram(text: string): MemberProgram {
  const printed = VERSION_OUTPUT.exec(text)?.[1];
  if (printed !== undefined) return { version: printed };
  let response: Partial<Record<keyof VersionResponse, unknown>> | null;
  try {
    response = JSON.parse(text) as typeof response;
  } catch {
    return {};
  }
  const { program, version, runtime, packet_size: packetSizeBytes, build } = response ?? {};
  if (!isShort(program) || !isShort(version) || !isShort(runtime)) return {};
  const size = typeof packetSizeBytes === "number" && { packetSizeBytes };
  const outdated = response?.keys === "outdated" && { hasOutdatedKeyring: true };
  const keys = outdated ? "file" : KEY_PERSISTENCE_VALUES.find((each) => each === response?.keys);
  const more = { ...size, ...outdated, ...(isShort(build) && { build }), ...(keys && { keys }) };
  const plainText = response?.accepts_plain_text === true && { acceptsPlainText: true as const };
  return { program, version, runtime, ...more, ...plainText };
}

function isShort(value: unknown): value is string {
  return typeof value === "string" && value.length <= TEXT_LIMIT;
}
