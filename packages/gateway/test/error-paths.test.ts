import { RpcError } from "@x/agent/rpc-client";
import { expect, it, onTestFinished, vi } from "vitest";
import { QueryRecords } from "../src/agent/query-records.ts";
import { readLastEventId } from "../src/http/request-input.ts";
import { checkHttpAccess } from "../src/http/server/http-server.ts";
import { parseFilter } from "../src/consul/filter-parser.ts";
import { parseListenAddress } from "../src/listen-address.ts";
import { findUnresponsiveMembers } from "../src/agent/unresponsive-members.ts";
import { StreamLimiter } from "../src/http/stream-limiter.ts";
import { startConsulApi } from "../src/consul-api.ts";
import { TemplateHeartbeat } from "../src/templates/template-heartbeat.ts";
import { ScriptedAgent } from "./support/scripted-agent.ts";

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

it("frees a stream slot if opening fails or the client has already disconnected", async () => {
  const limiter = new StreamLimiter(1);
  const client = { disconnected: AbortSignal.abort(), isReader: true };
  let closedCount = 0;
  const open = () => ({ close: () => void (closedCount += 1) });

  await expect(limiter.hold(() => Promise.reject(new Error("broken")), client)).rejects.toThrow(
    "broken",
  );
  await limiter.hold(open, client);
  await limiter.hold(open, client);

  expect(closedCount).toBe(2);
});

it("reports no unresponsive members if the agent cannot send the ping", async () => {
  const agent = new ScriptedAgent();
  agent.query = () => Promise.reject(new RpcError("dial-failed", "connection refused"));

  expect(await findUnresponsiveMembers(agent)).toEqual([]);
});

it("logs a repeatedly rejected template heartbeat once", async () => {
  const reports: string[] = [];
  const heartbeat = new TemplateHeartbeat(new ScriptedAgent(), "render", (text) =>
    reports.push(text),
  );
  onTestFinished(() => heartbeat.close());

  expect([await heartbeat.send(""), await heartbeat.send("")]).toEqual([false, false]);
  expect(reports).toEqual([expect.stringContaining('TTL check of "render"')]);
});

it("repeats the latest template heartbeat until it is closed", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const agent = new ScriptedAgent();
  const sent = vi.spyOn(agent.services, "heartbeat");
  const heartbeat = new TemplateHeartbeat(agent, "render", () => {});
  await heartbeat.send("");
  await heartbeat.send("disk full");
  sent.mockClear();

  await vi.advanceTimersByTimeAsync(60_000);
  expect(sent.mock.calls.length).toBeGreaterThan(1);
  expect(sent).toHaveBeenLastCalledWith({ id: "render", state: "critical", output: "disk full" });

  heartbeat.close();
  sent.mockClear();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sent).not.toHaveBeenCalled();
});

it.each([
  ["service/register", "must be a JSON object", "[]"],
  ["service/register", "UTF-8", Uint8Array.of(0xff)],
  ["maintenance", "Missing value for ?enable", ""],
  ["maintenance?enable=maybe", "true or false", ""],
  ["check/update/web", "Status must be", '{"Status":"fine"}'],
])("rejects an invalid Consul write to %s with %j", async (path, message, body) => {
  const listen = parseListenAddress("127.0.0.1:0", 8500);
  const server = await startConsulApi({
    agent: new ScriptedAgent(),
    listen,
    token: "",
    names: [],
    datacenter: "dc1",
    onFault() {},
  });
  onTestFinished(() => server.close());

  const response = await fetch(`${server.url}v1/agent/${path}`, { method: "PUT", body });

  expect(response.status).toBe(400);
  expect(await response.text()).toContain(message);
});
