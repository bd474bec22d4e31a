/**
 * Tests the agent settings in `packaging/kubernetes`, with network namespaces as pods and a real
 * DNS server.
 */
import { describe, it } from "vitest";
import {
  KubernetesCluster,
  type MemberPlan,
  type PodMember,
} from "../../src/kubernetes-cluster.ts";
import { canRunPods, PodNetwork } from "../../src/pod-network.ts";

/** The convergence time guaranteed in docs/operations/containers.md. */
const AGREE_WITHIN_MS = 15_000;

const canRun = await canRunPods();

describe.skipIf(!canRun).concurrent("five pods", () => {
  it.for(["IPv4", "IPv6"] as const)(
    "converge after every kind of restart, and no empty list is rendered (%s)",
    { timeout: 400_000 },
    async (family, { expect }) => {
      await using network = await PodNetwork.start(family);
      const cluster = new KubernetesCluster(network);
      let lastNumber = 0;
      const add = (plan: Omit<MemberPlan, "number">): Promise<PodMember> => {
        lastNumber += 1;
        return cluster.add({ ...plan, number: lastNumber });
      };
      const roles = ["balancer", "web", "web", "web", "web"] as const;
      const addAll = (prefix: string): Promise<PodMember[]> =>
        Promise.all(roles.map((role, index) => add({ name: `${prefix}-${index}`, role })));
      const agree = async (after: string, these: readonly PodMember[]): Promise<void> => {
        const startMs = performance.now();
        await expect
          .poll(() => cluster.agree(these), { timeout: AGREE_WITHIN_MS, interval: 250 })
          .toBe(true)
          .catch((cause: unknown) => {
            throw new Error(`no agreement after ${after}\n${cluster.logs}`, { cause });
          });
        console.info(
          `${family}, ${after}: ${((performance.now() - startMs) / 1_000).toFixed(1)} s`,
        );
      };

      let members = await addAll("serf");
      await agree("the start of all", members);

      for (const kind of ["the same", "a new"]) {
        for (const [index, old] of members.entries()) {
          // Crash only some of the pods and stop the others gracefully, because waiting for failure
          // detection after each crash is slow.
          const isCrash = index % 2 === 0 && (kind === "the same" || index === 2);
          await cluster.remove(old, isCrash ? "SIGKILL" : "SIGTERM");
          expect(await old.agent.ended).toBe(isCrash ? null : 0);
          const name = kind === "the same" ? old.name : `serf-7d9f8c6b5-x2k4${index}`;
          members[index] = await add({ name, role: old.role });
          await agree(`${isCrash ? "a crash" : "a stop"} and a start with ${kind} name`, members);
        }
      }

      members = await Promise.all(members.map((member) => cluster.restart(member)));
      await agree("the restart of all seeds", members);

      await Promise.all(members.map((member) => cluster.remove(member, "SIGKILL")));
      members = await addAll("serf");
      await agree("the replacement of all", members);

      const [lost] = members.splice(4) as [PodMember];
      await cluster.remove(lost, "SIGKILL");
      const stranger = await cluster.add({
        name: lost.name,
        role: "web",
        number: lost.number,
        namespace: "test",
      });
      const strangers = [stranger, await add({ name: "serf-9", role: "web", namespace: "test" })];
      await agree("a stranger has got an old address", members);
      await agree("the start of the strangers", strangers);

      await expect
        .poll(() => cluster.renderedLists.at(-1), { timeout: AGREE_WITHIN_MS })
        .toBe("serf-1 serf-2 serf-3");
      expect(cluster.renderedLists).not.toContain("");
    },
  );
});
