/**
 * The query with which each agent says what program it is.
 *
 * Its name does not start with `_serf_`, since HashiCorp's agent would refuse to send it. That agent
 * does not answer it, unless it has the handler `query:serf.version=serf version`.
 */
import { programBuild } from "../config/program-build.ts";
import { programVersion } from "../config/program-version.ts";
import type { AgentEvent } from "../events/agent-event.ts";
import type { AgentLog } from "../log/agent-log.ts";

/** The name of the query. */
export const VERSION_QUERY = "serf.version";
/** How this program calls itself in its answer. */
const PROGRAM_NAME = "TypeScript Serf";

/** The answer, as JSON. */
export interface VersionResponse {
  readonly program: string;
  readonly version: string;
  /** Such as `node v22.12.0`. */
  readonly runtime: string;
  readonly packet_size: number;
  readonly build?: string | undefined;
  /** Absent without encryption. */
  readonly keys?: KeyKeeping | undefined;
}

/**
 * What a restart does to an agent's keys.
 *
 * - `file`: it has a keyring file, which keeps every change.
 * - `configured`: it has only `encrypt_key`, and would forget a change.
 * - `unsaved`: it has only `encrypt_key`, and its keys have changed since its start.
 */
export type KeyKeeping = "file" | "configured" | "unsaved";

/** What an answer needs of the agent. */
interface VersionQueryParts {
  readonly config: { readonly packetSizeBytes: number };
  readonly log: Pick<AgentLog, "log">;
  readonly keyKeeping: () => KeyKeeping | undefined;
}

/** @returns whether the event was this query. Scripts do not get it then. */
export function handleVersionQuery(event: AgentEvent, parts: VersionQueryParts): boolean {
  if (event.kind !== "query" || event.name !== VERSION_QUERY) return false;
  const { config, log } = parts;
  const { bun } = process.versions;
  const answer: VersionResponse = {
    program: PROGRAM_NAME,
    version: programVersion,
    runtime: bun === undefined ? `node ${process.version}` : `bun v${bun}`,
    packet_size: config.packetSizeBytes,
    build: programBuild,
    keys: parts.keyKeeping(),
  };
  try {
    event.respond(JSON.stringify(answer));
  } catch (error) {
    // Others choose the deadline of a query, so this must not fill the log.
    log.log("DEBUG", "agent", `Failed to respond to ${VERSION_QUERY}: ${(error as Error).message}`);
  }
  return true;
}
