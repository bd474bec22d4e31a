import { hasIpv6 } from "@x/test-support";
import { describe } from "vitest";
import { MemoryTransport, type MemoryNetwork } from "../../../examples/memory-transport.ts";
import { SocketTransport } from "../../../src/node/transport/socket-transport.ts";
import { createTestNetwork } from "../../../src/node/testing/index.ts";
import type { Endpoint } from "../../../src/core/protocol-core.ts";
import { describeTransport } from "../harness/transport-suite.ts";

/** Finds an unused endpoint by binding an ephemeral port and releasing it. */
async function unusedEndpoint(bindAddress: string): Promise<Endpoint> {
  const transport = await SocketTransport.bind({ bindAddress, bindPort: 0 });
  await transport.close();
  return transport.localEndpoint;
}

describeTransport({
  name: "sockets over IPv4",
  open: () => SocketTransport.bind({ bindAddress: "127.0.0.1", bindPort: 0 }),
  deserted: () => unusedEndpoint("127.0.0.1"),
});

describe.runIf(hasIpv6)("with IPv6", () => {
  describeTransport({
    name: "sockets over IPv6",
    open: () => SocketTransport.bind({ bindAddress: "::1", bindPort: 0 }),
    deserted: () => unusedEndpoint("::1"),
  });
});

const network: MemoryNetwork = new Map();
let nextPort = 1;

describeTransport({
  name: "memory",
  open: async () => {
    nextPort += 1;
    return new MemoryTransport(network, { address: "192.0.2.1", port: nextPort });
  },
  deserted: async () => ({ address: "192.0.2.2", port: 1 }),
});

const testNetwork = createTestNetwork();

describeTransport({
  name: "of a test network",
  open: async () => testNetwork.transport(`host-${(nextPort += 1)}`),
  deserted: async () => ({ address: "192.0.2.2", port: 1 }),
});
