/** Waits for drained instances to become healthy, for `serf drain -off -wait-healthy`. */
import { type RpcClient, RpcError } from "@x/agent/rpc-client";
import { type DrainTarget, instancesOf } from "@x/services";
import { covers, DOCUMENT_TAG, serviceTagName } from "@x/services/internal";
import { type LocalList, poll, stateLine, statesOf } from "../connection/instance-health.ts";
import { findDrain, resolveTarget } from "./local-drain.ts";

/** The minimum time that the agent gets to respond, even at the end of the wait. */
const RESPONSE_TIMEOUT_MS = 10_000;

/** A standby is healthy, although it receives no traffic. */
const HEALTHY_STATES: ReadonlySet<string> = new Set(["passing", "warning", "standby"]);

/** The result of one poll. */
interface Recovery {
  /** Why the drain must not end yet. Empty once the instances are healthy. */
  readonly problems: readonly string[];
  /** Whether the target has a drain, or `undefined` if the agent did not respond. */
  readonly hasDrain?: boolean;
  /** Set if waiting longer cannot help. */
  readonly isFinal?: boolean;
}

/** Polls the instances of one drain target, and reconnects if the agent restarts. */
export class RecoveryWait {
  readonly #target: DrainTarget;
  #client: RpcClient;
  #isDisconnected = false;

  constructor(client: RpcClient, target: DrainTarget) {
    this.#client = client;
    this.#target = target;
  }

  /** The latest connection to the agent. */
  get client(): RpcClient {
    return this.#client;
  }

  /**
   * Polls until no selected instance is critical, held or pending, or until `waitMs` elapses.
   *
   * @param onWait - called once, if the first poll finds a reason to wait.
   * @throws if the agent rejects the client, or cannot report the health of the instances.
   */
  run(waitMs: number, onWait: (problems: readonly string[]) => void): Promise<Recovery> {
    let isFirst = true;
    const isSettled = ({ problems, isFinal }: Recovery): boolean => {
      if (problems.length === 0 || isFinal === true) return true;
      if (isFirst && waitMs > 0) onWait(problems);
      isFirst = false;
      return false;
    };
    return poll((remainingMs) => this.#read(remainingMs), isSettled, waitMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client.close();
  }

  async #read(remainingMs: number): Promise<Recovery> {
    const timeout = new AbortController();
    const timer = setTimeout(
      () => {
        timeout.abort(new RpcError("timed-out", "i/o timeout"));
        // Service calls take no signal, but fail when their connection closes.
        void this.#client.close();
      },
      Math.max(remainingMs, RESPONSE_TIMEOUT_MS),
    );
    try {
      if (this.#isDisconnected) {
        await this.#client.close();
        this.#client = await this.#client.connectAgain({ signal: timeout.signal });
        this.#isDisconnected = false;
      }
      const list = await this.#client.services.list();
      await rejectExternalChecks(this.#client, list, this.#target);
      return recoveryIn(list, this.#target);
    } catch (error) {
      if (!(error instanceof RpcError) || error.code === "remote") throw error;
      this.#isDisconnected = true;
      const reason = timeout.signal.aborted ? "i/o timeout" : error.message;
      return { problems: [`the agent is unreachable: ${reason}`] };
    } finally {
      clearTimeout(timer);
    }
  }
}

function recoveryIn(list: LocalList, given: DrainTarget): Recovery {
  const target = resolveTarget(list, given);
  const hasDrain = findDrain(list, given) !== undefined;
  const ids = list.instances.filter((each) => covers(target, each)).map(({ id }) => id);
  if (ids.length === 0) {
    // A drain outlives the instances of an application that registers itself at every start.
    // Without a drain, the name is probably mistyped.
    const problems = ["no configured or registered instance matches"];
    return { problems, hasDrain, isFinal: !hasDrain };
  }
  const unhealthy = statesOf(list, ids).filter(({ state }) => !HEALTHY_STATES.has(state));
  return { problems: unhealthy.map(stateLine), hasDrain };
}

/** Throws if the member's tags announce health for the target that the agent's list omits. */
async function rejectExternalChecks(
  client: RpcClient,
  list: LocalList,
  target: DrainTarget,
): Promise<void> {
  const { tags = {} } = await client.stats();
  // Only a port tag carries a health state. An instance that comes from the `role` tag has none.
  const announced = instancesOf({ name: "", status: "alive", tags }).filter(
    (each) => serviceTagName(each.service) in tags && covers(target, each),
  );
  const externalTag = ({ instances }: LocalList): string | undefined => {
    const missing = announced.find(
      ({ service }) => !instances.some((each) => covers({ service }, each)),
    );
    if (missing !== undefined) return serviceTagName(missing.service);
    return instances.length === 0 && DOCUMENT_TAG in tags ? DOCUMENT_TAG : undefined;
  };
  // List again, because an instance may have registered just before the tags were read.
  const tag = externalTag(list) && externalTag(await client.services.list());
  if (tag === undefined) return;
  throw new Error(
    `the tag ${tag} is set by 'serf check' or by hand, so the agent does not run its health checks`,
  );
}
