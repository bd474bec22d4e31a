/**
 * A model-based test of start, reload and stop. Each round changes several values concurrently,
 * possibly during a disk fault and a stop. What was acknowledged survives, what was refused changes
 * nothing, and the reloaded settings equal those of a fresh start with the same files.
 *
 * The seed fixes the actions, but not their timing. `LIFECYCLE_HISTORIES` sets their number.
 */
import { type RpcClient, RpcError } from "@x/agent/rpc-client";
import { ServiceError } from "@x/agent/services";
import { until } from "@x/test-support";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { writeCertificate } from "@x/test-support/certificates";
import { type AgentProcess, Machine } from "../support/agent-process.ts";

type Outcome = "saved" | "unsaved" | "refused" | "unknown";
/** Writes a value. For drains and instances, 0 removes it. */
type Write = (agent: AgentProcess, value: number) => Promise<Outcome>;

const STATES = ["critical", "passing", "warning"] as const;

function overRpc(
  call: (
    client: RpcClient,
    value: number,
    options: { onWarning(text: string): void },
  ) => Promise<unknown>,
): Write {
  return async (agent, value) => {
    const seen: unknown[] = [];
    try {
      await using client = await agent.connect();
      const result = await call(client, value, { onWarning: (text) => seen.push(text) });
      return JSON.stringify([result, seen]).includes("cannot write") ? "unsaved" : "saved";
    } catch (error) {
      if (error instanceof RpcError) return error.code === "remote" ? "refused" : "unknown";
      if (error instanceof ServiceError) return "refused";
      throw error;
    }
  };
}

function overHttp(request: (value: number) => Parameters<AgentProcess["request"]>): Write {
  return (agent, value) =>
    agent.request(...request(value)).then(
      ({ ok, headers }) => (ok ? (headers.has("x-serf-warning") ? "unsaved" : "saved") : "refused"),
      () => "unknown",
    );
}

const drains = (target: object): Write[] => [
  overRpc(({ services }, n) =>
    n ? services.drain({ ...target, reason: `${n}` }) : services.endDrain(target),
  ),
  overHttp((n) =>
    n ? ["PUT", "drain", { ...target, reason: `${n}` }] : ["DELETE", "drain", target],
  ),
];

/** The ways to write each value. */
const WRITES = {
  tag: [
    overRpc((client, n) => client.updateTags({ set: { t: `${n}` } })),
    overHttp((n) => ["PATCH", "tags", { set: { t: `${n}` } }]),
  ],
  memberDrain: drains({}),
  instanceDrain: drains({ id: "db" }),
  instance: [
    overRpc(({ services }, port, options) =>
      port ? services.register([{ name: "app", port }]) : services.deregister("app", options),
    ),
    overHttp((Port) =>
      Port
        ? ["PUT", "agent/service/register", { Name: "app", Port }]
        : ["PUT", "agent/service/deregister/app"],
    ),
  ],
  heartbeat: [
    overRpc(({ services }, n, options) =>
      services.heartbeat({ id: "db", state: STATES[n] }, options),
    ),
    overHttp((n) => ["PUT", "agent/check/update/beat", { Status: STATES[n] }]),
  ],
};
type Name = keyof typeof WRITES;
const NAMES = Object.keys(WRITES) as Name[];

async function readValues({ client }: AgentProcess): Promise<Record<Name, number>> {
  const { instances, drains: all } = await client.services.list();
  const instance = (id: string) => instances.find((each) => each.id === id);
  const drain = (id?: string): number => Number(all.find((each) => each.id === id)?.reason ?? 0);
  return {
    tag: Number((await client.stats())["tags"]?.["t"] ?? 0),
    memberDrain: drain(),
    instanceDrain: drain("db"),
    instance: instance("app")?.port ?? 0,
    heartbeat: STATES.findIndex((state) => state === instance("db")?.checks[0]?.state),
  };
}

/** The values that one name may have now, and after a restart. */
class Register {
  live = [0];
  durable = [0];

  /** Records concurrent writes of the same value. */
  record(value: number, outcomes: readonly Outcome[]): void {
    if (outcomes.every((outcome) => outcome === "refused")) return;
    const isSaved = outcomes.includes("saved");
    this.live = isSaved || outcomes.includes("unsaved") ? [value] : [...this.live, value];
    this.durable = isSaved ? [value] : [...this.durable, value];
  }
}

const configOf = (version: number, hasSnapshot: boolean) => ({
  ...(hasSnapshot && { snapshot_path: "snapshot" }),
  tags_file: "tags",
  http_addr: "127.0.0.1:0",
  consul_addr: "127.0.0.1:0",
  http_read_token: `read-${version}`,
  event_handlers: [`user=true ${version}`],
  retry_max_attempts: version,
  services: [
    { name: "web", port: version, check: { script: `true ${version}`, timeout: "30s" } },
    { name: "db", port: 1, check: { id: "beat", ttl: "1h" } },
  ],
});

/** Checks each component, with the same expectations after a start as after a reload. */
async function expectVersion({ client, request }: AgentProcess, version: number): Promise<void> {
  expect(await client.config()).toMatchObject({ retry_max_attempts: version, http_cert_file: "" });
  expect((await client.stats())["event_handlers"]).toEqual({ "user:": `true ${version}` });
  expect((await client.services.list()).instances[0]).toMatchObject({ port: version });
  expect((await request("GET", "members", undefined, `read-${version}`)).status).toBe(200);
}

const INVALID = [
  { ready_timeout: "-1s" },
  { http_read_token: "full" },
  { services: ["web:none"] },
  { http_cert_file: "missing", http_key_file: "missing" },
];

const write = fc.record({
  value: fc.nat(2),
  ways: fc.array(fc.nat(1), { minLength: 1, maxLength: 2 }),
});
const round = fc.record({
  lanes: fc.tuple(...NAMES.map(() => fc.array(write, { maxLength: 3 }))),
  fault: fc.constantFrom("", "full", "flaky"),
  edit: fc.oneof(fc.constantFrom("valid", "adds TLS"), fc.constantFrom(...INVALID)),
  hangsUp: fc.boolean(),
  stop: fc.option(fc.constantFrom("SIGKILL", "SIGKILL", "SIGTERM", "SIGINT", "leave"), { freq: 2 }),
  /** The number of writes after which the fault and the stop begin. */
  faultAt: fc.nat(3),
  stopAt: fc.nat(12),
});
const histories = await fc.sample(
  fc.noBias(
    fc.record({
      hasSnapshot: fc.boolean(),
      rounds: fc.array(round, { minLength: 10, maxLength: 10 }),
    }),
  ),
  { numRuns: Number(process.env["LIFECYCLE_HISTORIES"] ?? 5) },
);

it.each(histories)("keeps its guarantees in history %#", async ({ hasSnapshot, rounds }) => {
  let version = 1;
  const machine = new Machine(configOf(version, hasSnapshot));
  const { httpCertFile, httpKeyFile } = writeCertificate(machine.directory, "agent");
  const edits: Record<string, object> = {
    valid: {},
    "adds TLS": { http_cert_file: httpCertFile, http_key_file: httpKeyFile },
  };
  const registers = NAMES.map((name) => ({ name, model: new Register() }));
  const trace: string[] = [];
  let agent = await machine.start();

  for (const { lanes, fault, edit, hangsUp, stop, faultAt, stopAt } of rounds) {
    trace.push(`round with fault '${fault}' and stop ${stop}`);
    const isValid = typeof edit === "string";
    machine.write("agent.json", {
      ...configOf(version + 1, hasSnapshot),
      ...(isValid ? edits[edit] : edit),
    });
    if (isValid) version += 1;
    let stopped: Promise<unknown> | undefined;
    const beginStop = (): void => {
      if (stop !== null) stopped ??= stop === "leave" ? agent.client.leave() : agent.stop(stop);
    };
    if (hangsUp) {
      const hangUpCount = (): number => agent.output().split("hangup").length;
      const before = hangUpCount();
      agent.child.kill("SIGHUP");
      await until("SIGHUP arrives before any stop signal", () => hangUpCount() > before);
    }
    let faults: readonly string[] | undefined;
    const reloaded = overRpc(async (client) => (faults = (await client.reload())?.faults))(
      agent,
      0,
    );
    let writeCount = 0;
    const writes = registers.map(async ({ name, model }, index) => {
      for (const { value, ways } of lanes[index] ?? []) {
        if (writeCount === faultAt) machine.write("fault", fault);
        if (writeCount++ === stopAt) beginStop();
        const outcomes = await Promise.all(
          ways.flatMap((way) => WRITES[name][way]?.(agent, value) ?? []),
        );
        trace.push(`${name}=${value} by ${ways.join()}: ${outcomes.join()}`);
        model.record(value, outcomes);
      }
    });
    await Promise.all([reloaded, ...writes]);
    beginStop();

    const exit = stop === null ? null : await stopped?.then(() => agent.ended);
    expect(exit, `output: ${agent.output()}`).toBe(
      stop && { SIGKILL: "SIGKILL", SIGTERM: 1, SIGINT: 0, leave: 0 }[stop],
    );
    expect(agent.output()).not.toContain("report this bug");
    expect(stop !== null || (faults?.length === 0) === isValid, `faults: ${faults?.join()}`).toBe(
      true,
    );
    if (stop !== null) {
      machine.write("fault", "");
      machine.write("agent.json", configOf(version, hasSnapshot));
      agent = await machine.start();
    }
    await expectVersion(agent, version);
    const values = await readValues(agent);
    for (const { name, model } of registers) {
      expect(
        stop === null ? model.live : model.durable,
        `${name} after\n${trace.join("\n")}`,
      ).toContain(values[name]);
      model.live = [values[name]];
      if (stop !== null) model.durable = model.live;
    }
  }
});
