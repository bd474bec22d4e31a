/**
 * An in-memory network for testing applications, with virtual time and injectable packet loss,
 * partitions and crashes. See `test-network.ts`.
 *
 * @packageDocumentation
 */
import type { RunningSwim } from "../running-swim.ts";
import { startSwim, type StartSwimOptions } from "../start-swim.ts";
import { TestNetwork, type TestNetworkOptions } from "./test-network.ts";

export { TestNetwork, type TestNetworkOptions } from "./test-network.ts";

/** A test network whose members come from `startSwim`. */
export type SwimTestNetwork = TestNetwork<RunningSwim, StartSwimOptions>;

/**
 * Creates a simulated network with virtual time, on which tests can start members and inject
 * partitions.
 *
 * @example
 * const network = createTestNetwork();
 * const [blue] = await network.startCluster(["blue", "green"]);
 * network.crash("green");
 * await network.until(() => blue.members.length === 1);
 */
export function createTestNetwork(options: TestNetworkOptions = {}): SwimTestNetwork {
  return new TestNetwork(
    (given: StartSwimOptions, host) => startSwim({ ...given, ...host }),
    options,
  );
}
