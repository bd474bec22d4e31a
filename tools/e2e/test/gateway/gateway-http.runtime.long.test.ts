/** Tests the HTTP API with `curl`, both in our agent and as a sidecar for HashiCorp Serf. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { curl, type CurlResponse, RunningProgram } from "@x/test-support/running-program";
import { ourProgram, programOnPath, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram();
const key = "T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s=";
const otherKey = "HvY8ubRZMgafUOWvrOadwOckVa1wN3QWAo46FVKbVN8=";
const handler = "-event-handler=query:load=printf 'calm'";

const group = new AgentGroup();
let own: AgentProcess;
let other: AgentProcess;
let beside: RunningProgram;
/** The base URL and agent of each gateway. */
const gateways: { base: string; agent: AgentProcess }[] = [];

describe.skipIf(reference === undefined || programOnPath("curl") === undefined)(
  "the HTTP gateway",
  () => {
    beforeAll(async () => {
      if (reference === undefined) return;
      const http = `127.0.0.1:${await freePort()}`;
      const flags = [`-encrypt=${key}`, handler, "-tag=role=web", "-tag=port=8080"];
      own = await group.start(ours, { node: "own", flags: [...flags, `-http-addr=${http}`] });
      other = await group.start(reference, {
        node: "other",
        flags: [...flags, `-join=${own.bind}`],
      });
      beside = RunningProgram.serf(ours, [
        "ui",
        "-http-addr=127.0.0.1:0",
        `-rpc-addr=${other.rpc}`,
      ]);
      const link = await beside.sees(/(http:\S+)ui\//);
      gateways.push({ base: `http://${http}/`, agent: own }, { base: link, agent: other });
      await own.lists({ own: "alive", other: "alive" });
    });
    afterAll(async () => {
      await beside?.kill("SIGINT");
      await group.close();
    });

    describe.each([
      ["in our agent", 0],
      ["as a sidecar for HashiCorp Serf", 1],
    ])("%s", (_, index) => {
      const base = (): string => gateways[index]?.base ?? "";
      const agent = (): AgentProcess => gateways[index]?.agent ?? own;
      const post = (path: string, body: unknown, ...words: string[]): Promise<CurlResponse> =>
        curl(`${base()}${path}`, "-d", JSON.stringify(body), ...words);

      it("returns the same JSON as serf members", async () => {
        const { stdout } = await agent().command(ours, ["members", "-format=json"]);

        expect(await curl(`${base()}v1/members`)).toEqual({
          status: 200,
          type: "application/json",
          body: stdout,
        });
        const alive = await curl(`${base()}v1/members?name=o.*&status=alive&tag=role=we[ab]`);
        expect(JSON.parse(alive.body)).toEqual(JSON.parse(stdout));
        expect((await curl(`${base()}v1/members/other`)).body).toContain('"name": "other"');
        expect((await curl(`${base()}v1/members/nobody`)).status).toBe(404);
      });

      it("drains a local service, which the other gateway then omits", async () => {
        const [name, elsewhere] = [agent().node, gateways[1 - index]?.base ?? ""];
        const usable = async (): Promise<readonly string[]> => {
          const { body } = await curl(`${elsewhere}v1/services/web?usable=true`);
          return (JSON.parse(body) as { instances: { name: string }[] }).instances.map(
            (each) => each.name,
          );
        };

        const drain = await post("v1/drain", { service: "web", reason: "new disk" }, "-XPUT");

        expect(drain.status).toBe(204);
        await until("the drain has spread", async () => !(await usable()).includes(name));
        const { stdout } = await agent().command(ours, ["services", "-format=json"]);
        expect(JSON.parse((await curl(`${base()}v1/services`)).body)).toEqual(JSON.parse(stdout));
        expect(stdout).toContain('"reason": "new disk"');
        expect((await curl(`${base()}v1/drain?service=web`, "-XDELETE")).status).toBe(204);
        await until("the drain has ended", async () => (await usable()).length === 2);
      });

      it("returns the same sections and keys as serf info", async () => {
        const { body } = await curl(`${base()}v1/agent`);

        const { stdout } = await agent().command(ours, ["info", "-format=json"]);
        const shape = (text: string): unknown =>
          Object.entries(JSON.parse(text) as object).map(([name, group]) => [
            name,
            Object.keys(group),
          ]);
        expect(shape(body)).toEqual(shape(stdout));
      });

      it("streams events, and replays missed events after a reconnect", async () => {
        const url = `${base()}v1/events?filter=user:deploy-${index},member-update`;
        const stream = new RunningProgram("curl", ["-sSN", url]);
        const name = `deploy-${index}`;
        // Keep sending the event until it arrives, because the stream may not be open yet. Look for
        // a user event specifically, since the stream's first record only reports the stream
        // position.
        await until("the event arrives", async () => {
          expect((await post("v1/events", { name, payload: "é", coalesce: false })).status).toBe(
            202,
          );
          return stream.output.includes("event: user\n");
        });
        const id = await stream.sees(/\nid: (\d+)\nevent: user\ndata: \{.*"payload":"é"\}\n\n/);
        await stream.kill("SIGINT");

        await post("v1/events", { name, payloadBase64: "/w==", coalesce: false });
        const accept = "Accept: application/x-ndjson";
        const again = new RunningProgram("curl", [
          "-sSN",
          "-H",
          `Last-Event-ID: ${id}`,
          "-H",
          accept,
          url,
        ]);
        expect(JSON.parse(await again.sees(/^.*"payloadBase64".*$/m))).toMatchObject({
          event: "user",
          name,
          payloadBase64: "/w==",
        });
        await again.kill("SIGINT");
      });

      it("returns query responses as a stream or as a single object", async () => {
        const query = { name: "load", timeout: "1s", tags: { role: "^web$" } };

        const { body, type } = await post("v1/queries", query);
        expect(type).toBe("text/event-stream");
        expect(body.match(/^event: \w+$/gm)?.toSorted()).toEqual(
          ["ack", "ack", "done", "response", "response"].map((event) => `event: ${event}`),
        );
        expect(body).toContain('"unanswered":[]');

        const whole = await post("v1/queries", query, "-H", "Accept: application/json");
        expect(JSON.parse(whole.body)).toMatchObject({ Responses: { other: "calm", own: "calm" } });
      });

      it("returns RTT estimates and coordinates", async () => {
        await until("both have coordinates", async () => {
          return (await curl(`${base()}v1/rtt?from=own&to=other`)).status === 200;
        });
        const { seconds } = JSON.parse((await curl(`${base()}v1/rtt?from=own&to=other`)).body) as {
          seconds: number;
        };
        expect(seconds).toBeGreaterThan(0);
        expect((await curl(`${base()}v1/rtt?from=own&to=nobody`)).body).toContain("nobody");
        expect((await curl(`${base()}v1/coordinates`)).body).toContain('"name": "other"');
      });

      it("rotates keys across the cluster, but only with a token", async () => {
        expect((await curl(`${base()}v1/keys`)).status).toBe(403);
        const [token, http] = ["an-rpc-token", `127.0.0.1:${await freePort()}`];
        const directory = mkdtempSync(join(tmpdir(), "gateway-http-"));
        onTestFinished(() => rmSync(directory, { recursive: true }));
        const config = join(directory, "secrets.json");
        writeFileSync(config, JSON.stringify({ encrypt_key: key, rpc_auth: token }));
        const flags = [`-config-file=${config}`];
        const first = await group.start(ours, {
          node: "first",
          token,
          flags: index === 0 ? [...flags, `-http-addr=${http}`] : flags,
        });
        const second = await group.start(other.program, {
          node: "second",
          token,
          flags: [...flags, `-join=${first.bind}`],
        });
        if (index === 1) {
          const words = [
            "ui",
            `-http-addr=${http}`,
            `-rpc-addr=${second.rpc}`,
            `-rpc-auth=${token}`,
          ];
          const sidecar = RunningProgram.serf(ours, words);
          onTestFinished(async () => void (await sidecar.kill()));
          await sidecar.sees("ui/");
        }
        for (const each of [first, second]) await each.lists({ first: "alive", second: "alive" });
        const ask = (path: string, ...words: string[]): Promise<CurlResponse> =>
          curl(`http://${http}/v1/keys${path}`, "--oauth2-bearer", token, ...words);
        const change = async (step: string, to: string): Promise<number> =>
          (await ask(`/${step}`, "-d", JSON.stringify({ key: to }))).status;
        const keys = async (): Promise<unknown> =>
          (JSON.parse((await ask("")).body) as { keys: unknown }).keys;

        expect(await change("install", otherKey)).toBe(200);
        expect(await keys()).toEqual({ [key]: 2, [otherKey]: 2 });
        const served = index === 0 ? first : second;
        const { stdout } = await served.command(ours, ["keys", "-list", "-format=json"]);
        expect((await ask("")).body).toBe(stdout);
        expect(await change("use", otherKey)).toBe(200);
        expect(await change("use", key)).toBe(200);
        expect(await change("remove", otherKey)).toBe(200);
        expect(await keys()).toEqual({ [key]: 2 });
      });

      it("supports tag updates, join and force-leave", async () => {
        const change = { set: { colour: "red" }, delete: ["port"] };
        expect((await post("v1/tags", change, "-X", "PATCH")).status).toBe(204);
        const { body } = await curl(`${base()}v1/members/${agent().node}`);
        expect(JSON.parse(body)).toMatchObject({ tags: { colour: "red", role: "web" } });
        await post("v1/tags", { set: { port: "8080" }, delete: ["colour"] }, "-X", "PATCH");

        const joined = await post("v1/join", { addresses: [own.bind, "127.0.0.1:1"] });
        expect(JSON.parse(joined.body)).toMatchObject({
          joined: 1,
          failed: [{ address: "127.0.0.1:1" }],
        });
        expect((await post("v1/join", { addresses: ["127.0.0.1:1"] })).status).toBe(502);
        expect((await post("v1/members/nobody/force-leave", {})).status).toBe(204);
      });

      it("streams the log", async () => {
        const stream = new RunningProgram("curl", ["-sSN", `${base()}v1/logs?level=info`]);
        await stream.sees(/data: \{.*Serf agent starting/);
        await stream.kill("SIGINT");
      });

      it("serves Prometheus data, health probes, the OpenAPI document and the dashboard", async () => {
        const targets = JSON.parse(
          (await curl(`${base()}v1/prometheus-targets?port-tag=port`)).body,
        );
        expect(targets).toMatchObject([
          { targets: ["127.0.0.1:8080"], labels: { __meta_serf_node: "other" } },
          { targets: ["127.0.0.1:8080"], labels: { __meta_serf_tag_role: "web" } },
        ]);
        expect((await curl(`${base()}metrics`)).body).toContain(
          '\nserf_members{status="alive"} 2\n',
        );
        expect((await curl(`${base()}healthz`)).status).toBe(200);
        expect((await curl(`${base()}readyz`)).status).toBe(200);
        expect((await curl(`${base()}openapi.json`)).body).toContain('"openapi": "3.1.0"');
        expect(await curl(`${base()}ui/`)).toMatchObject({
          status: 200,
          type: "text/html; charset=utf-8",
        });
      });
    });

    it("makes the agent leave, after which a sidecar serves cached data and fails /readyz", async () => {
      const [first, second] = gateways;
      expect((await curl(`${second?.base}v1/leave`, "-X", "POST")).status).toBe(204);
      await until("the gateway notices", async () => {
        return (await curl(`${second?.base}readyz`)).status === 503;
      });
      expect((await curl(`${second?.base}v1/members`)).body).toContain('"name": "own"');
      expect((await curl(`${second?.base}v1/join`, "-d", '{"addresses":["x"]}')).status).toBe(503);

      expect((await curl(`${first?.base}v1/leave`, "-X", "POST")).status).toBe(204);
      expect(await own.ends()).toBe(0);
    });
  },
);
