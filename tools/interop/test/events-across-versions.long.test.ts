/** User events beside members that know no serials, and what the clients of an agent learn of a loss. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@x/test-support";
import { afterAll, describe, it, type onTestFinished } from "vitest";
import { AgentGroup, type AgentProcess, allList } from "../src/agent-process.ts";
import { EventRecorder } from "../src/event-recorder.ts";
import { ourProgram, type Program, referenceProgram } from "../src/programs.ts";
import { releasedProgram } from "../src/released-program.ts";
import { RunningProgram } from "../src/running-program.ts";

const ours = ourProgram();
const reference = referenceProgram();
const folder = mkdtempSync(join(tmpdir(), "events-across-versions-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const COMPLAINT = /\[ERR\].*|.*received old event.*|.*Lost user events.*/g;
/** A neighbour that is being replaced cannot be reached. */
const UNREACHABLE = /refused|reset|push\/pull|ping|EOF/i;

function complaintsOf(agents: readonly AgentProcess[]): readonly string[] {
  const lines = agents.flatMap(({ output }) => output.match(COMPLAINT) ?? []);
  return lines.filter((line) => !UNREACHABLE.test(line));
}

function linesOf(file: string): readonly string[] {
  return readFileSync(file, "utf8").split("\n").slice(0, -1);
}

function groupUntil(finished: typeof onTestFinished): AgentGroup {
  const group = new AgentGroup();
  finished(() => group.close());
  return group;
}

describe.concurrent("user events", { timeout: 240_000 }, () => {
  const origins = [
    "e206de5",
    "a1f1912c",
    "afed908c",
    "6c579021",
    ...(reference === undefined ? [] : ["HashiCorp"]),
  ];

  it.for(origins)(
    "all reach each handler once during a rolling upgrade from %s",
    async (origin, test) => {
      const group = groupUntil(test.onTestFinished);
      const names = ["web-1", "web-2", "web-3"];
      const fileOf = (name: string): string => join(folder, `${origin}-${name}.events`);
      const running = new Map<string, EventRecorder>();
      const all: AgentProcess[] = [];
      const start = async (
        program: Program,
        node: string,
        more: { bindPort?: number } = {},
      ): Promise<AgentProcess> => {
        const handler = `-event-handler=user=echo $SERF_USER_EVENT$(cat) >> ${fileOf(node)}`;
        const flags = [
          handler,
          "-event-handler=query:hello=echo hi$(cat)",
          `-snapshot=${join(folder, `${origin}-${node}`)}`,
        ];
        if (program === ours)
          for (const { agent } of running.values()) flags.push(`-retry-join=${agent.bind}`);
        const agent = await group.start(program, { node, flags, ...more });
        all.push(agent);
        running.set(node, await EventRecorder.listen(agent));
        return agent;
      };
      const sent: string[] = [];
      /** Each running agent sends two events. A killed agent runs no handler, so these must be done first. */
      const talk = async (): Promise<void> => {
        for (const { client } of [...running.values(), ...running.values()]) {
          sent.push(`deploy-${sent.length}`);
          await client.userEvent(`deploy-${sent.length - 1}`, undefined, { coalesce: false });
        }
        const hasAll = (name: string): boolean => linesOf(fileOf(name)).length >= sent.length;
        await until("the handlers have run", () => [...running.keys()].every(hasAll), 70_000);
      };
      /** Only the new agents number their direct queries. */
      const askEachOther = async (): Promise<void> => {
        for (const { agent } of running.values()) {
          // HashiCorp's would wait for the timeout.
          if (agent.program === reference) continue;
          const words = ["query", "-timeout=30s", ...names.map((name) => `-node=${name}`), "hello"];
          test.expect((await agent.command(ours, words)).stdout).toContain("Total Responses: 3");
        }
      };
      const earlier =
        origin === "HashiCorp" ? (reference as Program) : await releasedProgram(origin);
      for (const name of names) writeFileSync(fileOf(name), "");
      for (const name of names) await start(earlier, name);
      await running.get("web-1")?.client.join(all.slice(1).map(({ bind }) => bind));
      const alive = Object.fromEntries(names.map((name) => [name, "alive"]));
      await allList(all, alive);

      for (const old of all.slice()) {
        await talk();
        running.delete(old.node);
        // HashiCorp's agent writes its snapshot late, and would forget the last events if it were killed.
        await old.kill(origin === "HashiCorp" ? "SIGTERM" : "SIGKILL");
        await talk();
        await start(ours, old.node, { bindPort: old.bindPort });
        // A query does not wait for a member that its sender still lists as failed.
        await allList(
          Array.from(running.values(), ({ agent }) => agent),
          alive,
        );
        await askEachOther();
      }
      await talk();

      for (const name of names)
        test.expect(linesOf(fileOf(name)).toSorted()).toEqual(sent.toSorted());
      test.expect(complaintsOf(all.filter(({ program }) => program !== reference))).toEqual([]);
    },
  );

  it.skipIf(reference === undefined)(
    "come once beside HashiCorp's agent, also by its push/pull",
    async (test) => {
      const group = groupUntil(test.onTestFinished);
      const plain = await group.start(reference as Program, { node: "plain" });
      const flags = [`-join=${plain.bind}`];
      const agents = [plain];
      for (const node of ["web-1", "web-2"]) agents.push(await group.start(ours, { node, flags }));
      await allList(agents, { plain: "alive", "web-1": "alive", "web-2": "alive" });
      const recorders = await Promise.all(agents.map((agent) => EventRecorder.listen(agent)));
      // With its serial, the second is longer than the limit of 512 bytes.
      const payloads = [new Uint8Array(1), new Uint8Array(470)];
      const sent = agents.flatMap(({ node }) => payloads.map(({ length }) => `${node} ${length}`));

      for (const { agent, client } of recorders) {
        for (const payload of payloads) {
          await client.userEvent(`${agent.node} ${payload.length}`, payload, { coalesce: false });
        }
      }
      for (const name of sent) await Promise.all(recorders.map((recorder) => recorder.hears(name)));
      // A join with replay brings all events again, without their serials.
      for (const { client } of recorders.slice(1))
        await client.join([plain.bind], { replay: true });
      await recorders[1]?.client.userEvent("last", undefined, { coalesce: false });

      for (const recorder of recorders) {
        await recorder.hears("last");
        const heard = recorder.heard().map(({ name }) => name);
        test.expect(heard.toSorted()).toEqual([...sent, "last"].toSorted());
      }
      test.expect(complaintsOf(agents)).toEqual([]);
    },
  );

  it("that an agent has missed show in its log, its handlers, its metric and both gateways", async (test) => {
    const group = groupUntil(test.onTestFinished);
    // Both were in one cluster, and the second remembers many senders of which the first has never heard.
    const runs = Array.from({ length: 20 }, (_, index) => `# run: ${index + 1} 2 5\n`);
    const [awayFile, otherFile] = [join(folder, "away"), join(folder, "other")];
    writeFileSync(awayFile, "# cluster: 7 0\n");
    writeFileSync(otherFile, `# cluster: 7 0\n${runs.join("")}event-clock: 5\n`);
    const http = `127.0.0.1:${await freePort()}`;
    const handler = "-event-handler=user-events-lost=echo reload after $SERF_LOST_COUNT";
    const flags = [`-snapshot=${awayFile}`, `-http-addr=${http}`, "-log-level=debug", handler];
    const away = await group.start(ours, { node: "away", flags });
    const beside = RunningProgram.serf(ours, [
      "ui",
      "-http-addr=127.0.0.1:0",
      `-rpc-addr=${away.rpc}`,
    ]);
    away.companions.push(beside);
    const bases = [`http://${http}/`, await beside.sees(/(http:\S+)ui\//)];
    const streams = bases.map(
      (base) => new RunningProgram("curl", ["-sSN", `${base}v1/events?filter=user`]),
    );
    away.companions.push(...streams);
    await until("the streams are open", async () => {
      await away.command(ours, ["event", "-coalesce=false", "hello"]);
      return streams.every(({ output }) => output.includes("hello"));
    });

    await group.start(ours, {
      node: "other",
      flags: [`-snapshot=${otherFile}`, `-join=${away.bind}`],
    });

    await away.sees("Lost user events: an unknown number did not arrive");
    await away.sees("reload after unknown");
    for (const stream of streams)
      await stream.sees(/event: gap\ndata: .*"lost":null,"reason":"missed"/);
    test
      .expect(await (await fetch(`http://${http}/metrics`)).text())
      .toMatch(/^serf_lost_events\S* [1-9]/m);
  });
});
