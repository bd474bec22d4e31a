/**
 * Tests force-leave, snapshot recovery and name conflicts in a mixed cluster. Each scenario runs
 * twice, with our agent and HashiCorp Serf swapping roles.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { waitTimeoutMs, until } from "@x/test-support";
import { afterAll, describe, expect, it } from "vitest";
import { AgentGroup, type AgentProcess } from "@x/test-support/agent-process";
import { waitForMemberLists } from "@x/test-support/agent-process";
import { ourProgram, type Program, referenceProgram } from "@x/test-support/programs";

const ours = ourProgram();
const reference = referenceProgram();
const directory = mkdtempSync(join(tmpdir(), "mixed-recovery-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const config = join(directory, "agent.json");
// A short reconnect interval finds restarted members quickly.
writeFileSync(config, JSON.stringify({ reconnect_interval: "1s" }));
const flags = ["-profile=local", "-log-level=debug", `-config-file=${config}`];

interface Sides {
  readonly side: string;
  readonly actor: Program;
  readonly other: Program;
}

const sides: readonly Sides[] =
  reference === undefined
    ? []
    : [
        { side: "our side", actor: ours, other: reference },
        { side: "the HashiCorp side", actor: reference, other: ours },
      ];

async function inGroup(run: (group: AgentGroup) => Promise<void>): Promise<void> {
  const group = new AgentGroup();
  try {
    await run(group);
  } finally {
    await group.close();
  }
}

/** Sends a user event, and waits until an event handler has appended its payload to `file`. */
async function sendEvent(agent: AgentProcess, payload: string, file: string): Promise<void> {
  const { exitCode } = await agent.command(agent.program, [
    "event",
    "-coalesce=false",
    "tell",
    payload,
  ]);
  expect(exitCode).toBe(0);
  // If gossip misses the event, the next push/pull delivers it.
  await until(
    `${payload} is heard`,
    () => existsSync(file) && readFileSync(file, "utf8").endsWith(`${payload}\n`),
  );
}

describe.skipIf(reference === undefined).concurrent("in a mixed cluster", () => {
  describe("a killed member", () => {
    /**
     * Starts three members and kills one of them.
     *
     * HashiCorp Serf also gossips to dead members, so every transmission of a prune message could
     * go to a dead member. Push/pull would not repair that loss. To make this unlikely, the test
     * kills only one member and avoids the `local` profile, which retransmits less often.
     */
    async function afterDeath(group: AgentGroup, { actor, other }: Sides, program: Program) {
      const flags = ["-log-level=debug", `-config-file=${config}`];
      const boss = await group.start(actor, { node: "boss", flags });
      const joining = [...flags, `-join=${boss.bind}`];
      const witness = await group.start(other, { node: "witness", flags: joining });
      const victim = await group.start(program, { node: "victim", flags: joining });
      const bothList = (status?: string): Promise<void> =>
        waitForMemberLists([boss, witness], {
          boss: "alive",
          witness: "alive",
          ...(status && { victim: status }),
        });
      await bothList("alive");
      await victim.kill();
      await bothList("failed");
      const forceLeave = (...words: string[]) =>
        boss.command(actor, ["force-leave", ...words, "victim"]);
      return { bothList, forceLeave };
    }
    const done = { exitCode: 0, stdout: "", stderr: "" };

    it.each(sides)(
      "of the other implementation is force-left and then pruned from $side",
      (side) =>
        inGroup(async (group) => {
          const { bothList, forceLeave } = await afterDeath(group, side, side.other);

          expect(await forceLeave()).toEqual(done);
          await bothList("left");
          expect(await forceLeave("-prune")).toEqual(done);
          await bothList();
        }),
      2 * waitTimeoutMs,
    );

    it.each(sides)(
      "of the same implementation is pruned directly from $side",
      (side) =>
        inGroup(async (group) => {
          const { bothList, forceLeave } = await afterDeath(group, side, side.actor);

          expect(await forceLeave("-prune")).toEqual(done);
          await bothList();
        }),
      2 * waitTimeoutMs,
    );
  });

  describe("a snapshot", () => {
    it.each(sides)(
      "from the other implementation restores membership without replaying events ($side takes over)",
      ({ side, actor, other }) =>
        inGroup(async (group) => {
          const mate = await group.start(actor, { node: "mate", flags });
          const joined = [...flags, `-join=${mate.bind}`];
          const peer = await group.start(other, { node: "peer", flags: joined });
          const file = join(directory, `${side.replaceAll(/\W/g, "")}.snapshot`);
          const heard = (part: number): string => `${file}.heard-${part}`;
          const own = (part: number): string[] => [
            ...flags,
            `-snapshot=${file}`,
            `-event-handler=user=cat >> ${heard(part)}`,
          ];
          const all = { mate: "alive", peer: "alive", walker: "alive" };
          const three = await group.start(other, {
            node: "walker",
            flags: [...own(1), `-join=${peer.bind}`],
          });
          await waitForMemberLists([mate, peer, three], all);
          await sendEvent(mate, "first", heard(1));
          await sendEvent(peer, "second", heard(1));

          // Use SIGTERM, because HashiCorp Serf may not flush its last snapshot line until it
          // exits.
          three.signal("SIGTERM");
          expect(await three.ends()).toBe(1);
          await waitForMemberLists([mate, peer], { ...all, walker: "failed" });
          const ports = { bindPort: three.bindPort, rpcPort: three.rpcPort };
          const back = await group.start(actor, { node: "walker", flags: own(2), ...ports });

          await waitForMemberLists([mate, peer, back], all);
          await sendEvent(peer, "third", heard(2));
          await sendEvent(mate, "fourth", heard(2));
          expect(readFileSync(heard(1), "utf8")).toBe("first\nsecond\n");
          expect(readFileSync(heard(2), "utf8")).toBe("third\nfourth\n");
        }),
      2 * waitTimeoutMs,
    );
  });

  describe("a name conflict", () => {
    it.each(sides)(
      "makes the newer member exit (newer member on $side)",
      ({ actor, other }) =>
        inGroup(async (group) => {
          const first = await group.start(other, { node: "first", flags });
          const joining = [...flags, `-join=${first.bind}`];
          const second = await group.start(actor, { node: "second", flags: joining });
          const twice = await group.start(other, { node: "twice", flags: joining });
          const all = { first: "alive", second: "alive", twice: "alive" };
          await waitForMemberLists([first, second, twice], all);

          const late = await group.launch(actor, { node: "twice", flags: joining });

          // Our agent exits with 1 so that a process supervisor notices the conflict.
          expect(await late.ends()).toBe(actor === ours ? 1 : 0);
          expect(late.output).toMatch(/minority in name conflict resolution, quitt?ing \[0 \/ 2\]/);
          expect(twice.exitCode).toBeUndefined();
          await waitForMemberLists([first, second, twice], all);
          for (const agent of [first, second, twice]) {
            const { stdout } = await agent.command(agent.program, ["members", "-name=twice"]);
            expect(stdout).toContain(twice.bind);
          }
        }),
      2 * waitTimeoutMs,
    );
  });
});
