import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { AttachedNetworks } from "@x/support/node";
import { freePort } from "@x/test-support";
import { expect, it, onTestFinished, vi } from "vitest";
import { UdpSockets } from "../../src/dns/udp-sockets.ts";

it.runIf(process.platform === "linux")(
  "an idle wildcard listener follows the interfaces without rereading the routing table",
  async () => {
    const port = await freePort();
    const networks = new AttachedNetworks();
    const readAddresses = vi.spyOn(networks, "readAddresses");
    const createReadStream = vi.spyOn(fs, "createReadStream");
    syncBuiltinESMExports();
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => {
      vi.useRealTimers();
      vi.restoreAllMocks();
      syncBuiltinESMExports();
    });
    const answer = async (): Promise<undefined> => undefined;
    const options = { address: "0.0.0.0", port, networks, respond: answer };
    const sockets = await UdpSockets.open({
      ...options,
      onError: (error) => expect.unreachable(error.message),
    });
    onTestFinished(() => sockets.close());
    readAddresses.mockClear();

    await vi.advanceTimersByTimeAsync(60_000);

    const tableReads = createReadStream.mock.calls.filter(([path]) =>
      /fib_trie/.test(String(path)),
    );
    expect(tableReads).toHaveLength(1);
    expect(readAddresses).toHaveBeenCalled();
  },
);
