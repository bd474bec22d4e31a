import { createSocket } from "node:dgram";
import { promises as dns } from "node:dns";
import { once } from "node:events";
import { expect, it, onTestFinished, vi } from "vitest";
import { lookupSrv } from "../../../src/node/lookup/srv-lookup.ts";

it("cancels an SRV lookup that a name server does not respond to", async () => {
  const server = createSocket("udp4").bind(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  // A resolver file cannot give a port, so supply a resolver that already points at the server.
  const resolver = new dns.Resolver();
  resolver.setServers([`127.0.0.1:${server.address().port}`]);
  using _ = vi.spyOn(dns, "Resolver").mockImplementation(function () {
    return resolver;
  });
  const closing = new AbortController();
  const lookup = lookupSrv("_serf._tcp.example.com", { dnsConfigPath: "missing" }, closing.signal);
  await once(server, "message");

  closing.abort();

  await expect(lookup).rejects.toMatchObject({ code: "ECANCELLED" });
});
