import { workload } from "@x/test-support";
import { describe, expect, it } from "vitest";
import type { QueryParameters } from "../../src/queries/query-parameters.ts";
import { Cluster, type ClusterSetup } from "../support/cluster.ts";
import { NO_DISK } from "../support/memory-snapshot.ts";

/** Forms a cluster whose members respond to every query by echoing its payload. */
function echoingCluster(setup: Partial<ClusterSetup> = {}) {
  const cluster: Cluster = new Cluster({
    seed: 1,
    memberCount: 4,
    onEvent: (name, event) => {
      if (event.kind === "query") cluster.call(name, () => event.respond(event.payload));
    },
    ...setup,
  });
  cluster.form();
  cluster.simulation.runFor(5_000);
  const answers: { from: string; payload: Uint8Array }[] = [];
  const ask = (requester: string, parameters: QueryParameters, payload = new Uint8Array(1)) =>
    cluster.call(requester, (core, nowMs) =>
      core.query(
        "echo",
        payload,
        parameters,
        { handleResponse: (from, response) => answers.push({ from, payload: response }) },
        nowMs,
      ),
    );
  const handled = () => cluster.told.filter(({ event }) => event.kind === "query");
  return { cluster, ask, answers, handled };
}

describe("a direct query", () => {
  it("does not advance the query clocks, so a gossiped query still works after many calls", () => {
    // More calls than the 512 slots of the query buffer.
    const callCount = workload({ local: 1_000, full: 10_000 });
    const { cluster, ask, answers } = echoingCluster();
    const clocks = () => cluster.names.map((name) => cluster.core(name).lamportTimes.query);
    const before = clocks();

    for (let call = 1; call <= callCount; call += 1) {
      ask("m0", { filterNodes: ["m1"] });
      if (call % 100 === 0) cluster.simulation.runFor(10);
    }
    cluster.simulation.runFor(100);
    expect([answers.splice(0).length, clocks()]).toEqual([callCount, before]);
    ask("m3", {});
    cluster.simulation.runFor(1_000);

    expect(answers.map(({ from }) => from).sort()).toEqual(cluster.names);
  });

  it("carries 64 KiB each way, including to the sender itself, and rejects 100 kB", () => {
    const { cluster, ask, answers } = echoingCluster();
    const payload = Uint8Array.from({ length: 65_536 }, (_, index) => index % 251);

    ask("m0", { filterNodes: ["m0", "m1"] }, payload);
    cluster.simulation.runFor(1_000);

    expect(answers.map((response) => Buffer.compare(response.payload, payload))).toEqual([0, 0]);
    expect(() => ask("m0", { filterNodes: ["m1"] }, new Uint8Array(100_000))).toThrow(
      "query exceeds limit of 98304 bytes",
    );
  });

  it("is handled once and gets a response despite 10% packet loss", () => {
    const { cluster, ask, answers, handled } = echoingCluster({ network: { lossRatio: 0.1 } });

    for (let call = 0; call < 300; call += 1) ask("m0", { filterNodes: ["m1"] });
    cluster.simulation.runFor(4_000);

    expect([answers.length, handled().length]).toEqual([300, 300]);
  });

  it("does not record its Lamport time, which would block the next gossiped query after a restart", () => {
    const recorded: string[] = [];
    const snapshot = {
      ...NO_DISK,
      record: ({ kind }: { kind: string }) => void recorded.push(kind),
    };
    const { cluster, ask, answers } = echoingCluster({ environmentOf: () => ({ snapshot }) });

    ask("m0", { filterNodes: ["m1"] });
    cluster.simulation.runFor(100);

    expect([answers.length, recorded.includes("query")]).toEqual([1, false]);
  });
});
