/** The public interface of a node started by `startNode`. */
import type { Agent } from "@x/agent";
import type { LocalSerf } from "@x/serf/node";

/** Why a node stops by itself. */
export type NodeEnd =
  /** An RPC client requested `leave`, and the request has completed. */
  | "shutdown-requested"
  /** The member shut down, for example after losing a name conflict. See `serf.closeReason`. */
  | "member-closed"
  /** The node still has no peers after `retryMaxAttempts` join attempts. */
  | "retry-exhausted";

/** A running full node. */
export interface RunningNode extends AsyncDisposable {
  /** The agent, which provides services, readiness and the configuration. */
  readonly agent: Agent;
  /** The underlying member, as returned by `startSerf`. */
  readonly serf: LocalSerf;
  /**
   * Resolves when the node has finished waiting for its cluster. Rejects if the node is closed
   * first.
   */
  readonly ready: Promise<void>;
  /**
   * The RPC address, or `undefined` if the server is disabled. Like the three addresses below, it
   * has the actual bound port.
   */
  readonly rpcAddress: string | undefined;
  /** The base URL of the HTTP API, such as `http://127.0.0.1:8373/`. */
  readonly httpUrl: string | undefined;
  readonly consulUrl: string | undefined;
  readonly dnsAddress: string | undefined;
  /** Resolves with the reason for stopping, which is `requested` after `close`. Never rejects. */
  readonly closed: Promise<NodeEnd | "requested">;
  /** Leaves the cluster gracefully. The node's servers keep responding until `close`. */
  leave(): Promise<void>;
  /**
   * Closes all ports and files. Unless `leave` was called first, peers report a failure.
   * Idempotent.
   */
  close(): Promise<void>;
}
