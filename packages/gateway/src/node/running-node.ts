/** What `startNode` returns. */
import type { Agent } from "@x/agent";
import type { LocalSerf } from "@x/serf/node";

/** Why a node stops by itself. */
export type NodeEnd =
  /** An RPC client's `leave` is complete and was answered. */
  | "shutdown-requested"
  /** Its member has shut down, for example after a lost name conflict: see `serf.closeReason`. */
  | "member-closed"
  /** `retryMaxAttempts` attempts have failed, and it is alone. */
  | "retry-exhausted";

/** A running full node. */
export interface RunningNode extends AsyncDisposable {
  /** For services, readiness and the configuration. */
  readonly agent: Agent;
  /** Its member, as `startSerf` gives it. */
  readonly serf: LocalSerf;
  /** Resolves when the wait for the cluster is over, and rejects if the node is closed before. */
  readonly ready: Promise<void>;
  /** With the real port, as are the three below. `undefined` if this server is off. */
  readonly rpcAddress: string | undefined;
  /** Such as `http://127.0.0.1:8373/`. */
  readonly httpUrl: string | undefined;
  readonly consulUrl: string | undefined;
  readonly dnsAddress: string | undefined;
  /** Resolves when the node has stopped, with the reason; `requested` after `close`. It never rejects. */
  readonly closed: Promise<NodeEnd | "requested">;
  /** Tells the others that this node leaves. Its servers answer until `close`. */
  leave(): Promise<void>;
  /** Closes all ports and files. Without a `leave` before, the others report a failure. Idempotent. */
  close(): Promise<void>;
}
