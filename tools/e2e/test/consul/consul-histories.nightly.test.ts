/**
 * Randomised differential test: applies the same sequence of writes to Consul and to our agent.
 * After each write, their responses must match and the same blocking queries must wake.
 * docs/reference/consul-api.md lists the deliberate differences, which this test ignores.
 */
import { waitTimeoutMs } from "@x/test-support";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { condaProgram } from "@x/test-support/conda-programs";
import { type ApiResponse, type ConsulApi, ConsulLab } from "@x/test-support/consul-api";

const consul = condaProgram("consul") ?? "";
const NODE = "ip-10-0-1-185.eu-west-1.compute.internal";
const soon = { timeout: waitTimeoutMs / 3, interval: 10 };
const FIRST_SEED = Number(process.env["HISTORY_SEED"] ?? 1);
const SEEDS = Array.from(
  { length: Number(process.env["HISTORIES"] ?? 200) },
  (_, n) => FIRST_SEED + n,
);

type Write = readonly [path: string, body?: object];

const NAMES = { blue: "web", green: "web", "10.0.0.5:9000": "order.rpc" } as const;
const IDS = Object.keys(NAMES) as (keyof typeof NAMES)[];

const id = fc.constantFrom(...IDS);
const settings = fc.record(
  {
    TTL: fc.constantFrom("1h", "2h"),
    Status: fc.constantFrom("passing", "warning", "critical"),
    Notes: fc.constant("see the wiki"),
  },
  { requiredKeys: ["TTL"] },
);
/**
 * Generates health checks that target a closed port, so that they are critical regardless of
 * timing.
 */
const probe = fc
  .record(
    {
      HTTP: fc.constantFrom("http://127.0.0.1:1/up", "https://[::1]:1", "http://:1/up"),
      TCP: fc.constantFrom("127.0.0.1:1", ":1"),
      GRPC: fc.constant("127.0.0.1:1/shop"),
      Timeout: fc.constant("2s"),
      Method: fc.constant("POST"),
      Header: fc.constant({ Host: ["shop.example.com"] }),
      TLSSkipVerify: fc.boolean(),
    },
    { requiredKeys: [] },
  )
  .map((keys) => ({ ...keys, Interval: "1h" }))
  .filter((keys) => "GRPC" in keys !== ("HTTP" in keys || "TCP" in keys));
/**
 * Returns the check IDs that an instance may use. No two instances share an ID, because our agent
 * rejects a registration that moves a check to another instance.
 */
const checkIdsOf = (owner: string) => [
  `service:${owner}`,
  `service:${owner}:1`,
  `service:${owner}:2`,
  `${owner}-disk`,
];
const checkId = fc.constantFrom(...IDS.flatMap(checkIdsOf), "load", "load", "load");

const registration = id.chain((ID) =>
  fc
    .tuple(
      fc.record(
        {
          Port: fc.constantFrom(80, 81),
          Tags: fc.subarray(["v1", "canary"]),
          Meta: fc.constantFrom({ version: "1" }, { version: "2" }),
          Address: fc.constant("db.localhost"),
          Weights: fc.record(
            { Passing: fc.constantFrom(1, 5), Warning: fc.constantFrom(0, 1, 5) },
            { requiredKeys: ["Passing"] },
          ),
          EnableTagOverride: fc.boolean(),
          Kind: fc.constant(""),
          TaggedAddresses: fc.constant({ grpc: { Address: "grpc://10.0.0.5:9000", Port: 9_000 } }),
        },
        { requiredKeys: [] },
      ),
      fc.oneof(
        fc.constant({}),
        settings.map((Check) => ({ Check })),
        probe.map((Check) => ({ Checks: [{ ...Check, CheckID: `${ID}-probe`, Name: "Probe" }] })),
        fc.tuple(settings, settings).map((Checks) => ({ Checks })),
        settings.map((check) => ({ Checks: [{ ...check, CheckID: `${ID}-disk`, Name: "Disk" }] })),
      ),
      fc.constantFrom("", "", "?replace-existing-checks=true"),
    )
    .map(([fields, checks, query]): Write => [
      `service/register${query}`,
      { ID, Name: NAMES[ID], ...fields, ...checks },
    ]),
);
const standaloneCheck = fc.oneof(
  id.chain((ServiceID) =>
    fc.constantFrom(...checkIdsOf(ServiceID)).map((ID) => ({ ID, Name: "Lone", ServiceID })),
  ),
  fc.constant({ Name: "load" }),
);
const write: fc.Arbitrary<Write> = fc.oneof(
  { weight: 5, arbitrary: registration },
  {
    weight: 3,
    arbitrary: fc
      .tuple(standaloneCheck, settings)
      .map(([a, b]): Write => ["check/register", { ...a, ...b }]),
  },
  {
    weight: 5,
    arbitrary: fc
      .tuple(fc.constantFrom("pass", "pass", "warn", "fail"), checkId)
      .map(([word, check]): Write => [`check/${word}/${check}`]),
  },
  { weight: 2, arbitrary: checkId.map((check): Write => [`check/deregister/${check}`]) },
  id.map((each): Write => [`service/deregister/${each}`]),
  fc
    .tuple(id, fc.boolean())
    .map(([each, isOn]): Write => [`service/maintenance/${each}?enable=${isOn}&reason=work`]),
  fc.boolean().map((isOn): Write => [`maintenance?enable=${isOn}&reason=work`]),
  fc
    .oneof(
      id.map((each) => `_service_maintenance:${each}`),
      fc.constant("_node_maintenance"),
    )
    .map((check): Write => [`check/deregister/${check}`]),
);

const WATCHED = [
  "health/service/web",
  "health/service/web?passing",
  "health/service/order.rpc",
  "health/checks/web",
  `health/node/${NODE}`,
  "health/state/any",
  "catalog/service/web",
  "catalog/services",
];
/**
 * The paths whose blocking queries must wake whenever any instance changes, even if their own
 * response stays the same.
 */
const WOKEN_BY_ANY_CHANGE = ["catalog/services", "health/state/any", `health/node/${NODE}`];
const READS = [
  ...WATCHED,
  "health/service/web?tag=canary",
  "agent/services",
  "agent/checks",
  "agent/health/service/name/web",
  "agent/health/service/id/blue",
  ...[
    'Service.Meta.version == "2" or canary in Service.Tags',
    "Service.Meta.version != 1 and not (Service.Port == 81)",
    "Service.Tags is not empty and Service.Address not matches `^db\\.`",
    'Service.Meta["version"] == "1" or Service.Meta is empty',
    "Service.TaggedAddresses.grpc.Port == 9000",
    "Service.Kind == `` and Service.Weights.Warning == 1",
    "Service.Kind != `connect-proxy` and Service.EnableTagOverride == true",
    "Checks.CheckID == `blue-disk` or Service.ID contains ee",
  ].map((filter) => `health/service/web?filter=${encodeURIComponent(filter)}`),
  `agent/services?filter=${encodeURIComponent("Kind == `` and Weights.Passing != 1")}`,
  `catalog/service/web?filter=${encodeURIComponent("ServiceKind == ``")}`,
  ...["http", "tcp", "grpc"].map((kind) => `agent/checks?filter=Type==${kind}`),
  `agent/checks?filter=${encodeURIComponent("Status != passing and ServiceName == web")}`,
];

/**
 * Matches the names of the response fields that this test compares.
 * tools/e2e/test/consul/consul-differential.long.test.ts compares the other fields.
 */
const COMPARED =
  /^(?:(?:Service)?(?:ID|Name|Tags|Port|Meta|Address|TaggedAddresses|Weights|EnableTagOverride|Kind)|Passing|Warning|Service|Checks|CheckID|(?:Aggregated)?Status|Notes|version|grpc|web|order\.rpc)$/;

/** Keeps only the compared fields, and sorts them into a canonical order. */
function canonicalise(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) {
    // Ignore the synthetic check that our agent adds to an instance without checks.
    const real = value.filter((item) => !/^\S+ is [a-z]+$/.test(item.Output));
    return real
      .map(canonicalise)
      .toSorted((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  }
  // Ignore a check's `ServiceTags`, which Consul leaves stale after a re-registration.
  const pairs = Object.entries({ ...value, ...("CheckID" in value && { ServiceTags: null }) })
    .filter(
      ([key, each]) => COMPARED.test(key) && each !== null && !/^[\da-f-]{36}$/.test(String(each)),
    )
    .map(([key, each]) => [key, canonicalise(each)] as const)
    .filter(([key, each]) => JSON.stringify(each) !== (key.endsWith("Tags") ? "[]" : "{}"));
  return Object.fromEntries(pairs.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function canonicalResponse(path: string, { status, text }: ApiResponse): unknown {
  if (status === 404) return status;
  if (!/^[[{]/.test(text)) throw new Error(`${path}: ${text}`);
  const body = JSON.parse(text) as object;
  const isById = /^agent\/(?:services|checks)/.test(path);
  return [status, canonicalise(isById ? Object.values(body) : body)];
}

describe.skipIf(consul === "")("a random history", () => {
  const lab = new ConsulLab();
  let theirs: ConsulApi;
  let ours: ConsulApi;

  beforeAll(async () => {
    const [apis, members] = await Promise.all([
      lab.startConsul(consul, [NODE]),
      lab.startOurs([NODE]),
    ]);
    [theirs, ours] = [apis[0] as ConsulApi, members[0]?.api as ConsulApi];
  });
  afterAll(() => lab.close());

  async function responsesOf(api: ConsulApi): Promise<Record<string, unknown>> {
    const pairs = READS.map(
      async (path) => [path, canonicalResponse(path, await api.get(path))] as const,
    );
    return Object.fromEntries(await Promise.all(pairs));
  }

  /**
   * Polls until Consul and our agent return the same responses, and returns those responses.
   * Polling is needed because Consul updates its catalogue asynchronously.
   */
  async function matchingResponses(requestLog: string): Promise<Record<string, unknown>> {
    const deadline = performance.now() + soon.timeout;
    for (;;) {
      const [expected, found] = await Promise.all([responsesOf(theirs), responsesOf(ours)]);
      if (JSON.stringify(found) === JSON.stringify(expected)) return found;
      if (performance.now() > deadline) expect(found, `After ${requestLog}`).toEqual(expected);
    }
  }

  /** Starts a blocking query on each watched path. */
  async function watch(api: ConsulApi, signal: AbortSignal) {
    const woken = new Set<string>();
    const indexes = new Map<string, number>();
    for (const path of WATCHED) {
      const { index } = await api.get(path);
      indexes.set(path, index);
      api.get(`${path}${path.includes("?") ? "&" : "?"}index=${index}`, signal).then(
        () => woken.add(path),
        (error: unknown) => expect(error).toBe(signal.reason),
      );
    }
    return {
      woken,
      hasNewIndex: async (path: string) => (await api.get(path)).index !== indexes.get(path),
    };
  }

  async function clear(api: ConsulApi): Promise<void> {
    for (const path of [
      "maintenance?enable=false",
      "check/deregister/load",
      ...IDS.map((each) => `service/deregister/${each}`),
    ]) {
      await api.ask("PUT", `agent/${path}`);
    }
  }

  it.each(SEEDS)(
    "produces the same responses and wakes the same blocking queries (seed %i)",
    async (seed) => {
      await Promise.all([clear(theirs), clear(ours)]);
      let before = await matchingResponses("the start");
      let requestLog = "";
      for (const [given, body] of await fc.sample(fc.noBias(write), { seed, numRuns: 25 })) {
        // Avoid a known difference: in our agent, `replace-existing-checks` never ends a drain.
        const isDrained = JSON.stringify(before["agent/checks"]).includes("_service_maintenance");
        const path = isDrained ? given.replace("?replace-existing-checks=true", "") : given;
        requestLog += `\nPUT ${path} ${JSON.stringify(body ?? "")}`;
        const ending = new AbortController();
        try {
          const [theirReaders, ourReaders] = await Promise.all([
            watch(theirs, ending.signal),
            watch(ours, ending.signal),
          ]);
          const [expected, found] = await Promise.all(
            [theirs, ours].map((api) => api.ask("PUT", `agent/${path}`, body)),
          );
          expect(found?.status === 200, `${requestLog}\n${expected?.text} / ${found?.text}`).toBe(
            expected?.status === 200,
          );
          const after = await matchingResponses(requestLog);
          const differs = (read: string): boolean =>
            JSON.stringify(after[read]) !== JSON.stringify(before[read]);
          const due = WATCHED.filter(
            (read) =>
              differs(read) || (differs("agent/services") && WOKEN_BY_ANY_CHANGE.includes(read)),
          );
          const missing = (woken: Set<string>) => () => due.filter((read) => !woken.has(read));
          await expect
            .poll(missing(ourReaders.woken), { ...soon, message: requestLog })
            .toEqual([]);
          await expect
            .poll(() => missing(theirReaders.woken)().filter(differs), {
              ...soon,
              message: requestLog,
            })
            .toEqual([]);
          // A query may wake although its response is unchanged, as also happens in Consul. Allow
          // such a spurious wake-up in our agent only if Consul's index for the same query has
          // changed too.
          for (const read of [...ourReaders.woken].filter((each) => !due.includes(each))) {
            // A heartbeat is exempt. It may wake queries because it replaces "no report yet", the
            // initial output of a TTL check in our agent.
            const isReport = /^check\/(?:pass|warn|fail)/.test(path) && found?.status === 200;
            const hasChanged =
              isReport || (differs("health/service/web") && read === "health/checks/web");
            await expect
              .poll(async () => hasChanged || theirReaders.hasNewIndex(read), {
                ...soon,
                message: `${requestLog}\nwoke ${read}`,
              })
              .toBe(true);
          }
          before = after;
        } finally {
          ending.abort();
        }
      }
    },
  );
});
