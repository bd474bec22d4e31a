/** Chooses an interface on a machine whose interfaces, routes and seeds are all mocks. */
import { Socket } from "node:dgram";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { type Endpoint, endpointText } from "@x/support";
import { expect, it, vi } from "vitest";
import { defaultAgentConfig } from "../../src/config/config-keys.ts";
import type * as ClusterInterface from "../../src/setup/cluster-interface.ts";

/** This machine's address on each interface, and a peer behind it. The agent prefers the LAN. */
const NETWORKS = {
  lan: { own: "192.168.1.2", prefixBits: 24, peer: "192.0.2.1" },
  vpn: { own: "100.64.0.2", prefixBits: 32, peer: "192.0.2.2" },
  otherVpn: { own: "10.8.0.2", prefixBits: 32, peer: "192.0.2.3" },
  docker97: { own: "172.17.0.1", prefixBits: 16, peer: "192.0.2.4" },
};
type Network = keyof typeof NETWORKS;

vi.spyOn(os, "networkInterfaces").mockReturnValue(
  Object.fromEntries(
    Object.entries(NETWORKS).map(([name, { own, prefixBits }]) => [
      name,
      [{ address: own, cidr: `${own}/${prefixBits}` } as os.NetworkInterfaceInfo],
    ]),
  ),
);
syncBuiltinESMExports();

function connect(this: Socket, port: number, address: string): void {
  const route = Object.values(NETWORKS).find(({ peer }) => peer === address);
  this.address = () => ({ address: route?.own ?? "", family: "IPv4", port });
  queueMicrotask(() => this.emit("connect"));
}
vi.spyOn(Socket.prototype, "connect").mockImplementation(connect as Socket["connect"]);

const pullMembers = vi.fn<() => Promise<readonly Endpoint[]>>();
vi.doMock("../../src/setup/pull-members.ts", () => ({ pullMembers }));
// The suffix makes Vitest load the file, because mocks do not apply to files that Node loads.
const source = "../../src/setup/cluster-interface.ts?source";
const { clusterInterface } = (await import(source)) as typeof ClusterInterface;

const peerOn = (network: Network) => ({ address: NETWORKS[network].peer, port: 7946 });

it.each<[string, Network | undefined, Network[], Network[]?]>([
  ["the VPN that leads to seeds that do not run yet", "vpn", ["vpn", "vpn"]],
  ["the VPN that leads to the seeds and the members", "vpn", ["vpn"], ["vpn", "vpn"]],
  ["nothing if the agent makes the same choice", undefined, ["lan"]],
  ["nothing if the seeds are behind two interfaces", undefined, ["vpn", "otherVpn"]],
  ["nothing if the members advertise another network", undefined, ["vpn"], ["lan"]],
  ["nothing if only some members are on the VPN", undefined, ["vpn"], ["vpn", "otherVpn"]],
  ["no bridge of this machine's containers", undefined, ["docker97"]],
])("chooses %s", async (_, name, seeds, members) => {
  const endpoints = seeds.map(peerOn);
  const listed = endpoints.map((seed) => endpointText(seed));
  const invitation = { seeds: listed, keys: [], label: "", readToken: "" };
  const responses = { endpoints, accepting: members === undefined ? [] : listed, rejecting: [] };
  pullMembers.mockResolvedValue(members?.map(peerOn) ?? []);

  const chosen = await clusterInterface(invitation, defaultAgentConfig, responses);

  expect(chosen).toEqual(name && { name, address: NETWORKS[name].own });
});
