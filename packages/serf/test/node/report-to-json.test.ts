import { expect, expectTypeOf, it } from "vitest";
import type { SerfReport } from "@x/serf";
import { startSerf } from "@x/serf/node";
import { createTestNetwork } from "@x/serf/testing";
import { startSerfThread } from "@x/serf/thread";
import type { SwimReport } from "@x/swim";
import { until } from "@x/test-support";

type Report = SerfReport | SwimReport;

async function reportOfRestartAfterLeave(): Promise<Report> {
  await using network = createTestNetwork();
  const [, app] = await network.startCluster(["seed", "app"]);
  await network.until(app.leave());
  await app.close();
  const reports: Report[] = [];
  await network.start({ name: "app", join: "seed", onReport: (report) => reports.push(report) });
  await network.advance(5_000);
  return reports.find(({ kind }) => kind === "leave-refuted") ?? expect.unreachable();
}

it("serialises a report's Lamport time as a string", async () => {
  const report = await reportOfRestartAfterLeave();

  expect(JSON.stringify(report)).toMatch(/^{"kind":"leave-refuted","lamportTime":"\d+"}$/);
});

it("leaves a report plain data, whose toJSON the application can replace", async () => {
  const report = await reportOfRestartAfterLeave();

  for (const each of [report, { ...report }, structuredClone(report)])
    expect(each).toStrictEqual({ kind: "leave-refuted", lamportTime: expect.any(BigInt) });
  expect(JSON.stringify(Object.assign(report, { toJSON: () => "mine" }))).toBe('"mine"');
});

it("serialises the reports of a member in a thread", async () => {
  const reports: Report[] = [];
  await using peer = await startSerf({ name: "peer", bind: "127.0.0.1:0" });
  await using app = await startSerfThread({
    name: "app",
    bind: "127.0.0.1:0",
    join: `127.0.0.1:${peer.localMember.endpoint.port}`,
    onReport: (report) => reports.push(report),
  });
  const events = peer.events();

  const query = app.query("load", "", { timeoutMs: 60_000 });
  for await (const event of events) {
    if (event.kind !== "query") continue;
    query.close();
    // A round trip to the worker, so that it has closed the query before the response arrives.
    await app.join([]);
    event.respond("too late");
    break;
  }
  await until(() => reports.some(({ kind }) => kind === "response-dropped"));

  expect(JSON.stringify(reports)).toMatch(/"response-dropped"[^}]*"lamportTime":"\d+"/);
});

it("has no report with a nested bigint, which toJSON would miss (checked by tsc)", () => {
  type Fields<T> = T extends readonly (infer Item)[] ? Item : T extends object ? T[keyof T] : never;
  type Leaves<T> = T extends Uint8Array ? never : T extends object ? Leaves<Fields<T>> : T;
  // The `unknown` error of a hook would absorb all other types in the union.
  type Typed = Exclude<Report, { kind: "hook-failed" }>;

  expectTypeOf<Leaves<Exclude<Fields<Typed>, bigint>>>().toExtend<
    string | number | boolean | undefined
  >();
});
