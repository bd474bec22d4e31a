import { RpcError } from "@x/agent/rpc-client";
import { expect, it } from "vitest";
import { QueryRecords } from "../src/agent/query-records.ts";
import { readLastEventId } from "../src/http/request-input.ts";
import { checkHttpAccess } from "../src/http/server/http-server.ts";
import { parseFilter } from "../src/consul/filter-parser.ts";
import { parseListenAddress } from "../src/listen-address.ts";

it("ends a query stream with a summary and the error when the connection is lost", async () => {
  const records = new QueryRecords({
    asked: ["web-1", "web-2"],
    droppedCount: 0,
    close() {},
    async *[Symbol.asyncIterator]() {
      yield { kind: "ack", from: "web-1" } as const;
      throw new RpcError("dial-failed", "connection lost");
    },
  });

  await records.next();
  const [last] = (await records.next()) ?? [];

  expect(JSON.parse(last?.json ?? "")).toMatchObject({
    acks: 1,
    unanswered: ["web-2"],
    error: "connection lost",
  });
  expect(await records.next()).toBeUndefined();
});

it.each([
  [{ token: "" }, "requires an RPC token"],
  [{ token: "shared" }, "must differ"],
  [{ token: "full", readToken: "shared" }, "must differ"],
])("rejects a services token in combination with %j", (tokens, message) => {
  const listen = parseListenAddress("127.0.0.1:0", 8373);

  expect(() => checkHttpAccess({ listen, servicesToken: "shared", ...tokens })).toThrow(message);
});

it("rejects a Last-Event-ID that is not a number", () => {
  expect(() => readLastEventId("latest")).toThrow("Last-Event-ID must be");
});

it("rejects a Consul filter with an unclosed bracket", () => {
  expect(() => parseFilter('Meta["zone" == a')).toThrow("expected ]");
});
