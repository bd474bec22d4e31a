/**
 * A scenario that verifies the failure detection settings. It uses values that slow detection down
 * a lot, so that their effect is unmistakable even on a busy machine.
 */
import type { Scenario } from "./scenario.ts";

export const detectionScenario: Scenario = {
  title: "an agent with tuned failure detection",
  forms: ["file"],
  referenceForms: [],
  expected: {
    "key probe_interval": "delays the suspicion",
    "key probe_timeout": "ends the direct ping early",
    "key suspicion_mult": "delays the failure",
  },
  async play(harness) {
    const timeline = async (name: string, settings: object, lines: readonly RegExp[]) => {
      const victim = await harness.start({ node_name: `${name}-victim` });
      const start_join = [victim.bind];
      const watcher = await harness.start({
        node_name: name,
        log_level: "debug",
        start_join,
        ...settings,
      });
      await watcher.lists({ [name]: "alive", [victim.node]: "alive" });
      const stoppedMs = performance.now();
      victim.signal("SIGSTOP");
      const times: number[] = [];
      for (const line of lines) {
        await watcher.sees(line);
        times.push(performance.now() - stoppedMs);
      }
      await victim.kill();
      return times;
    };
    const [[pingMs = 0, suspectedMs = 0], [failedMs = 0]] = await Promise.all([
      timeline("slow", { probe_interval: "5s", probe_timeout: "100ms" }, [
        /Failed (UDP )?ping/,
        /Suspect \S+ has failed/,
      ]),
      timeline("patient", { suspicion_mult: 8 }, [/EventMemberFailed/]),
    ]);
    return {
      // With default settings, the three times below would be at most 2 s, 2.5 s and 5 s
      // respectively.
      "key probe_interval": suspectedMs > 3_000 && "delays the suspicion",
      "key probe_timeout": suspectedMs - pingMs > 3_000 && "ends the direct ping early",
      "key suspicion_mult": failedMs > 6_000 && "delays the failure",
    };
  },
};
