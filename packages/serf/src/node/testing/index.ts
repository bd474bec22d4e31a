/**
 * An in-memory network for application tests, with virtual time, packet loss, partitions and
 * crashes. It runs Serf members on the network from `@x/swim/testing`.
 *
 * @packageDocumentation
 */
import { TestNetwork, type TestNetworkOptions } from "@x/swim/testing";
import type { RunningSerf } from "../running-serf.ts";
import type { StartSerfOptions } from "../start-options.ts";
import { startSerf } from "../start-serf.ts";

export type { TestNetworkOptions } from "@x/swim/testing";

/** A test network whose members come from `startSerf`. */
export type SerfTestNetwork = TestNetwork<RunningSerf, StartSerfOptions>;

/**
 * Creates a simulated network with virtual time, on which tests can start members and inject
 * partitions.
 *
 * @example
 * const network = createTestNetwork();
 * const [blue] = await network.startCluster(["blue", "green"], { tags: { role: "web" } });
 * network.crash("green");
 * await network.until(() => blue.members.some(({ status }) => status === "failed"));
 */
export function createTestNetwork(options: TestNetworkOptions = {}): SerfTestNetwork {
  return new TestNetwork(
    (given: StartSerfOptions, host) => startSerf({ ...given, ...host }),
    options,
  );
}
