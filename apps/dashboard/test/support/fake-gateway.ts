/**
 * A fake gateway for clusters that are too large to start in a test. It serves the routes of
 * `docs/reference/http.md` that the dashboard reads, and changes its cluster on demand.
 */
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Catalogue } from "@x/services";
import type { ClusterMember } from "../../../../packages/gateway/src/agent/cluster-agent.ts";
import { HistoryRecorder } from "../../../../packages/gateway/src/agent/history-recorder.ts";
import { catalogueChanges } from "../../../../packages/gateway/src/http/routes/catalogue-changes.ts";
import { pollFeed } from "../../../../packages/gateway/src/records/poll-feed.ts";
import { RecordFeed } from "../../../../packages/gateway/src/records/record-feed.ts";
import { member as clusterMember } from "../../../../packages/gateway/test/support/members.ts";
import { dashboardFiles } from "../../build.mjs";

interface FakeMember {
  readonly name: string;
  readonly tags: Readonly<Record<string, string>>;
  status: string;
}

const TYPES: Readonly<Record<string, string>> = {
  css: "text/css",
  html: "text/html",
  js: "text/javascript",
  svg: "image/svg+xml",
};
const FINDING = {
  problem: "node-1 has failed",
  evidence: "no answer to a direct ping, nor through three others",
  fix: "serf force-leave node-1",
};
const KEY = Buffer.alloc(32, 1).toString("base64");
const CENTRES = ["frankfurt", "virginia", "singapore", "sydney", "paulo"];

let page: ReturnType<typeof dashboardFiles> | undefined;

export class FakeGateway {
  readonly members: readonly FakeMember[];
  /**
   * The simulated state of the agent behind the gateway:
   *
   * - `there`: the agent is running.
   * - `away`: the agent is down, and the gateway serves cached data.
   * - `away, its figures too`: like `away`, but `/v1/agent` returns 503. This imitates older
   *   gateways, which cache members but not statistics.
   */
  agent: "there" | "away" | "away, its figures too" = "there";
  /** Whether the agent reports that its gossip is encrypted. */
  isEncrypted = false;
  /** The responses to a query, by member. By default, the first twenty members respond alike. */
  responses: ReadonlyMap<string, string>;
  /** How many queries and user events clients have sent. */
  sentCount = 0;
  /** Delays the rejection of a wrong token, as a real gateway does. */
  rejection: Promise<void> = Promise.resolve();
  readonly #server: Server;
  readonly #numbers: ReadonlyMap<string, number>;
  readonly #catalogue = new Catalogue<ClusterMember>();
  readonly #feeds = { events: new RecordFeed(1), log: new RecordFeed(1) };
  readonly #recorder: HistoryRecorder;

  private constructor(members: readonly FakeMember[], key: string) {
    this.members = members;
    this.responses = new Map(members.slice(0, 20).map(({ name }) => [name, "up 3 days"]));
    this.#numbers = new Map(members.map(({ name }, index) => [name, index]));
    this.#recorder = new HistoryRecorder({
      recorder: "agent",
      catalogue: this.#catalogue,
      events: this.#feeds.events,
      // The clock stands still, so that a busy machine adds no pause to the history.
      clockMs: () => 0,
    });
    this.#update(members);
    this.#server = createServer(({ headers, url = "" }, response) => {
      const path = url.replace(/\?.*/, "");
      if (path.startsWith("/ui/"))
        return void this.#sendFile(path.slice(4) || "index.html", response);
      if (key !== "" && headers.authorization !== `Bearer ${key}`) {
        const body = JSON.stringify({ detail: "No token was sent." });
        void this.rejection.then(() => response.writeHead(401).end(body));
        return undefined;
      }
      if (path === "/v1/agent" && this.agent === "away, its figures too") {
        response.writeHead(503).end(JSON.stringify({ detail: "No connection" }));
        return undefined;
      }
      if (path === "/v1/dashboard/changes") return this.#sendChanges(url, response);
      if (path === "/v1/queries" || path === "/v1/events") this.sentCount += 1;
      if (path === "/v1/events") return void response.writeHead(204).end();
      if (path === "/v1/queries") return void this.#sendResponses(response);
      const body = this.#bodyFor(path);
      response.writeHead(body === undefined ? 404 : 200, { "content-type": "application/json" });
      response.end(JSON.stringify(body ?? { detail: "not in this test" }));
    });
  }

  /**
   * Starts a fake gateway on a free loopback port.
   *
   * @param key - the required bearer token, or an empty string to disable authentication.
   */
  static async start(members: readonly FakeMember[], key = ""): Promise<FakeGateway> {
    const gateway = new FakeGateway(members, key);
    await new Promise<void>((resolve) => {
      gateway.#server.listen(0, "127.0.0.1", resolve);
    });
    return gateway;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/ui/`;
  }

  /** Like `url`, but not a secure context. The test browsers resolve the name to 127.0.0.1. */
  get insecureUrl(): string {
    return this.url.replace("127.0.0.1", "serf.test");
  }

  /** Emits a user event. */
  sendEvent(name: string, payload: string): void {
    this.#feeds.events.push({ event: "user", name, fields: { payload } });
  }

  /** Marks the members as failed, in one change for each member. */
  fail(members: readonly FakeMember[]): void {
    this.#change(members, "failed");
  }

  /** Marks the members as alive, in one change for each member. */
  join(members: readonly FakeMember[]): void {
    this.#change(members, "alive");
  }

  /** Appends lines to the agent's log. */
  log(lines: readonly string[]): void {
    for (const line of lines) this.#feeds.log.push({ event: "log", name: "", fields: { line } });
  }

  async close(): Promise<void> {
    this.#recorder.close();
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #change(members: readonly FakeMember[], status: string): void {
    for (const member of members) {
      member.status = status;
      this.#update([member]);
    }
  }

  #update(changed: readonly FakeMember[]): void {
    const members = changed.map(({ name, status, tags }) => {
      const number = this.#numbers.get(name) ?? 0;
      return clusterMember(name, tags, { status, address: [10, 0, number >> 8, number & 255] });
    });
    this.#catalogue.update({ members }, 0);
  }

  #sendChanges(url: string, response: ServerResponse): void {
    const query = new URL(url, "http://localhost").searchParams;
    const log = pollFeed(this.#feeds.log, Number(query.get("log")));
    const recorded = this.#recorder.history;
    const history = recorded.after(query.get("history") ?? "");
    const catalogue = catalogueChanges(this.#catalogue, recorded, query.get("catalogue") ?? "");
    const listStatus = { doubt: "" };
    response.end(JSON.stringify({ time: new Date(), log, history, catalogue, listStatus }));
  }

  #sendResponses(response: ServerResponse): void {
    for (const [from, payload] of this.responses)
      response.write(`${JSON.stringify({ event: "response", from, payload })}\n`);
    response.end(`${JSON.stringify({ event: "done" })}\n`);
  }

  async #sendFile(name: string, response: ServerResponse): Promise<void> {
    const { files } = await (page ??= dashboardFiles());
    const type = TYPES[name.replace(/.*\./, "")] ?? "text/plain";
    const policy = "default-src 'self'; style-src 'self'; script-src 'self'";
    response.writeHead(200, { "content-type": type, "content-security-policy": policy });
    response.end(files[name]);
  }

  #bodyFor(path: string): unknown {
    if (path === "/v1/agent") {
      return {
        agent: { name: this.members[0]?.name },
        serf: { encrypted: String(this.isEncrypted), health_score: "0", event_queue: "0" },
      };
    }
    if (path === "/v1/status") return { agent: { answers: this.agent === "there", fault: "gone" } };
    if (path === "/v1/doctor") return { findings: [FINDING] };
    if (path.startsWith("/v1/keys")) {
      const count = this.members.length;
      return { keys: { [KEY]: count }, members: count, responses: count, errors: 0 };
    }
    if (path !== "/v1/coordinates") return undefined;
    return { coordinates: this.members.map(({ name }, index) => ({ name, ...placeOf(index) })) };
  }
}

/** Creates members spread over five data centres. */
export function crowd(count: number): readonly FakeMember[] {
  return Array.from({ length: count }, (_, index) => ({
    name: `node-${index}`,
    tags: { role: index % 4 === 0 ? "db" : "web", dc: CENTRES[index % CENTRES.length] ?? "" },
    status: "alive",
  }));
}

function placeOf(index: number): object {
  const angle = ((index % CENTRES.length) / CENTRES.length) * 2 * Math.PI;
  const jitter = (step: number): number => (((index * step) % 17) - 8) * 4e-5;
  const vector = [
    0.08 * Math.cos(angle) + jitter(7),
    0.05 * Math.sin(angle) + jitter(11),
    jitter(3),
    0,
    0,
    0,
    0,
    0,
  ];
  return { vector, error: 0.1, adjustment: 0, height: 0.0002 };
}
