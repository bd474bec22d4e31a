import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { startSerf, type RunningSerf } from "@x/serf/node";
import { SocketTransport } from "@x/swim/node";

const encryptKey = Buffer.alloc(16, 7).toString("base64");

it("a replayed direct query does not run again in an encrypted cluster, even after a restart", async () => {
  const directory = mkdtempSync(join(tmpdir(), "replayed-query-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const transport = await SocketTransport.bind({ bindAddress: "127.0.0.1", bindPort: 0 });
  await using requester = await startSerf({ name: "ops.example.com", transport, encryptKey });
  const ran: string[] = [];
  const start = (port: number): Promise<RunningSerf> =>
    startSerf({
      name: "web-1.example.com",
      bind: `127.0.0.1:${port}`,
      join: `127.0.0.1:${transport.localEndpoint.port}`,
      snapshotPath: join(directory, "snapshot"),
      encryptKey,
      onEvent(event) {
        if (event.kind === "query" && ran.push(event.name) > 0) event.respond("done");
      },
    });
  const sendQuery = async (name: string): Promise<void> => {
    await expect.poll(() => requester.member("web-1.example.com")?.status).toBe("alive");
    const options = { filterNodes: ["web-1.example.com"], timeoutMs: 30_000 };
    for await (const answer of requester.query(name, undefined, options)) {
      expect(answer.kind).toBe("response");
    }
  };
  await using first = await start(0);
  const { endpoint } = first.localMember;
  const send = transport.sendDatagram.bind(transport);
  const recorded: Uint8Array[] = [];
  const recorder = vi.spyOn(transport, "sendDatagram").mockImplementation((target, bytes) => {
    recorded.push(bytes.slice());
    send(target, bytes);
  });
  await sendQuery("restart");
  recorder.mockRestore();

  await first.close();
  await using second = await start(endpoint.port);
  for (const bytes of recorded) send(second.localMember.endpoint, bytes);
  await sendQuery("later");

  expect(ran).toEqual(["restart", "later"]);
});
