/**
 * Replays conversations recorded with HashiCorp Serf against our server. A scripted backend
 * reproduces the recorded agent, and our responses must equal the recorded responses, except for
 * the deliberate differences in `improvements`.
 *
 * An independent msgpack codec decodes the response records. The test groups the records by
 * sequence number, because the protocol defines their order only within such a group, and compares
 * each group's order, headers and bodies. It also compares the byte count, which does not depend on
 * the order of map entries.
 */
import { until } from "@x/test-support";
import { afterEach, describe, expect, it } from "vitest";
import { startRpcServer } from "../../src/rpc/server/session/rpc-server.ts";
import type { RpcServer } from "../../src/rpc/server/session/rpc-server.ts";
import { RawRpcClient } from "../support/raw-rpc-client.ts";
import type { WireRecord } from "../support/raw-rpc-client.ts";
import {
  conversations,
  grouped,
  requestsOf,
  serverValues,
  turnsOf,
} from "../support/recorded-conversations.ts";
import type { Conversation } from "../support/recorded-conversations.ts";
import { expectedCalls, publishRecorded, scriptAgent } from "../support/recorded-agent.ts";
import { ScriptedBackend } from "../support/scripted-backend.ts";
import { toRecords } from "../support/raw-rpc-client.ts";

let server: RpcServer | undefined;
afterEach(() => server?.close());

/**
 * Our deliberate differences from HashiCorp Serf, keyed by conversation name. Each function
 * converts the recorded responses to those that our server must send.
 *
 * Source: RPC specification §8, §11 and §14.
 */
const improvements: Record<string, (recorded: WireRecord[]) => WireRecord[]> = {
  // We return an error and an empty list, whereas HashiCorp Serf disconnects.
  "members-filtered-bad-regexp": (recorded) => [
    ...recorded,
    {
      header: {
        Seq: 2,
        Error: "Failed to compile regex: error parsing regexp: missing closing ): `^($`",
      },
      body: { Members: [] },
    },
  ],
  // We send one error, whereas HashiCorp Serf misreads the body as a second request and sends two.
  "auth-missing-with-body": (recorded) => recorded.slice(0, 2),
  "cli-members-auth-missing": (recorded) => recorded.slice(0, 2),
};

/**
 * Returns false for a query record with no sender name, other than the final `done` record.
 * HashiCorp Serf sends such records when a query ends, but our server does not.
 */
function isNamed({ body }: WireRecord): boolean {
  return body?.["From"] !== "" || body["Type"] === "done";
}

function bySeq(records: readonly WireRecord[]): Map<unknown, WireRecord[]> {
  return grouped(records, ({ header }) => header["Seq"]);
}

function authKeyOf({ name }: Conversation): string {
  return /auth/.test(name) && name !== "raw-auth-not-needed" ? "s3cret-token" : "";
}

describe("RPC server", () => {
  it.each(conversations.map((conversation) => [conversation.name, conversation] as const))(
    "responds like HashiCorp Serf in the recorded conversation %s",
    async (name, conversation) => {
      const backend = new ScriptedBackend();
      scriptAgent(backend, conversation);
      const authKey = authKeyOf(conversation);
      server = await startRpcServer({ host: "127.0.0.1", port: 0, backend, authKey });
      const client = await RawRpcClient.connect(server.address.port);
      const allRecorded = toRecords(serverValues(conversation));
      const recorded = allRecorded.filter(isNamed);
      const expected = (improvements[name] ?? ((records) => records))(recorded);

      const requests = requestsOf(conversation);
      let sentCount = 0;
      for (const turn of turnsOf(conversation)) {
        if (turn.from === "server") continue;
        client.sendBytes(turn.bytes);
        sentCount += 1;
        const request = requests[sentCount - 1];
        const before = client.records.length;
        if (request === undefined || request.records.length === 0) continue;
        await until("a response came", () => client.records.length > before);
        publishRecorded(backend, request);
        await until("the records came", () => {
          const own = bySeq(client.records).get(request.seq)?.length ?? 0;
          const wanted = bySeq(expected).get(request.seq)?.length ?? 0;
          return own >= Math.min(wanted, request.records.filter(isNamed).length);
        });
      }
      await until("everything came", () => client.records.length >= expected.length);
      client.socket.end();
      await client.closed();

      expect(bySeq(client.records)).toEqual(bySeq(expected));
      expect(backend.calls).toEqual(expectedCalls(conversation));
      const isToTheByte =
        improvements[name] === undefined && recorded.length === allRecorded.length;
      if (isToTheByte) {
        expect(client.receivedBytes).toBe(conversation.bytes.server.length / 2);
      }
    },
  );
});
