/** Scenarios that verify the timeout and interval settings of `serf agent`. */
import { until } from "@x/test-support";
import { type AgentProcess } from "@x/test-support/agent-process";
import { listen, worked } from "./scenario-helpers.ts";
import type { Scenario } from "./scenario.ts";

const reaping: Scenario = {
  title: "short reap timeouts and disabled name conflict resolution",
  forms: ["file"],
  expected: {
    "key disable_name_resolution": "(Resolution enabled: false)",
    "key reconnect_interval": "tries the dead member",
    "key reconnect_timeout": "forgets the dead member",
    "key tombstone_timeout": "forgets who left",
  },
  async play(harness) {
    const agent = await harness.start({
      disable_name_resolution: true,
      reconnect_interval: "1s",
      reconnect_timeout: "3s",
      tombstone_timeout: "1s",
    });
    const start_join = [agent.bind];
    const [dead, left, twin] = await Promise.all([
      harness.start({ node_name: "dead", start_join }),
      harness.start({ node_name: "left", start_join }),
      harness.launch({ node_name: "one", start_join, disable_name_resolution: true }),
    ]);
    await agent.sees("EventMemberJoin: dead");
    await agent.sees("EventMemberJoin: left");
    await dead.kill();
    // Keep the member `left` running until the failure is detected. It confirms the agent's
    // suspicion of the member `dead`, which speeds up the detection.
    await agent.sees("EventMemberFailed: dead");
    // Stop the member `left` now. While two members are alive, the agent attempts a reconnect in
    // only half of its rounds, so it might reap the member `dead` before the first attempt.
    left.signal("SIGINT");
    await agent.sees("attempting reconnect to dead");
    await agent.sees("EventMemberReap: left");
    await agent.sees("EventMemberReap: dead");
    await until("the conflict", () => /Resolution enabled/.test(agent.output + twin.output));
    return {
      "key disable_name_resolution": /\(Resolution enabled: \w+\)/.exec(
        agent.output + twin.output,
      )?.[0],
      "key reconnect_interval": "tries the dead member",
      "key reconnect_timeout": "forgets the dead member",
      "key tombstone_timeout": "forgets who left",
    };
  },
};

const MAX_PAUSES = 12;
const HELD_WARNING = /WARN.*flapper has failed .* until it has been stable/;

const flapping: Scenario = {
  title: "a flapping member",
  forms: ["file"],
  referenceForms: [],
  expected: { "key disable_flap_damping": ["held back", "shown each time"] },
  async play(harness) {
    const damping = await harness.start({ node_name: "damping" });
    const start_join = [damping.bind];
    const plain = await harness.start({
      node_name: "plain",
      start_join,
      disable_flap_damping: true,
    });
    await harness.start({ node_name: "third", start_join });
    const flapper = await harness.start({ node_name: "flapper", start_join });
    const count = (agent: AgentProcess, event: string) =>
      agent.output.split(`EventMember${event}: flapper`).length - 1;
    const isHeld = (agent: AgentProcess) => HELD_WARNING.test(agent.output);
    await plain.sees("EventMemberJoin: flapper");
    // Pause the member repeatedly until flap damping holds it. Four failures usually suffice, but an
    // agent may not count every failure. If it misses the gossiped suspicion, the failure seems to
    // arrive early. The agent then attributes the failure to a refused connection, which does not
    // count as flapping.
    let pauses = 0;
    while (!isHeld(damping) && pauses < MAX_PAUSES) {
      pauses += 1;
      flapper.signal("SIGSTOP");
      await until("both agents see the failure", () =>
        [damping, plain].every((agent) => count(agent, "Failed") === pauses),
      );
      flapper.signal("SIGCONT");
      await until("both agents see the recovery", () =>
        [damping, plain].every((agent) => count(agent, "Join") > pauses || isHeld(agent)),
      );
    }
    return {
      "key disable_flap_damping": [
        isHeld(damping) && count(damping, "Join") === pauses && "held back",
        !isHeld(plain) && count(plain, "Join") === pauses + 1 && "shown each time",
      ],
    };
  },
};

const refused: Scenario = {
  title: "an agent whose neighbour is killed",
  forms: ["file"],
  referenceForms: [],
  expected: { "key ignore_refusals": "waits for a whole suspicion" },
  async play(harness) {
    const watcher = await harness.start({ node_name: "watcher", ignore_refusals: true });
    const victim = await harness.start({ node_name: "victim", start_join: [watcher.bind] });
    // Wait for the victim to respond, so that a slow startup does not trigger an early suspicion.
    await (await harness.client(victim)).members();
    const killedMs = performance.now();
    await victim.kill();
    await watcher.sees("EventMemberFailed: victim");
    // With the `local` profile, the probe takes 1–2 s and the suspicion timeout is 3 s. Without
    // `ignore_refusals`, the refused connection would halve the suspicion timeout.
    const hasWaited = performance.now() - killedMs > 3_500;
    return { "key ignore_refusals": hasWaited && "waits for a whole suspicion" };
  },
};

const shortTimeouts: Scenario = {
  title: "timing profiles and a short broadcast timeout",
  expected: {
    "key profile": "gives up on a silent member within seconds",
    "key broadcast_timeout": "timeout waiting for update broadcast",
  },
  // Skip HashiCorp Serf, which sometimes completes the broadcast within the 1 s timeout.
  referenceForms: [],
  async play(harness) {
    const silent = await listen("tcp");
    const local = await harness.start({ profile: "local" });
    const startMs = performance.now();
    await worked((await harness.client(local)).join([`127.0.0.1:${silent.port}`]));
    const passedMs = performance.now() - startMs;
    silent.close();
    // The `wan` profile sends each update four times, 500 ms apart, which exceeds the 1 s timeout.
    const wan = await harness.start({ node_name: "wan", profile: "wan", broadcast_timeout: "1s" });
    await harness.start({ node_name: "other", profile: "wan", start_join: [wan.bind] });
    const client = await harness.client(wan);
    // Retry, because piggybacking on pings occasionally completes a broadcast in time.
    let errorMessage: string | undefined;
    for (let change = 0; change < 20 && errorMessage === undefined; change += 1) {
      errorMessage = await client.updateTags({ set: { a: String(change) } }).then(
        () => undefined,
        (error: unknown) => (error as Error).message,
      );
    }
    return {
      // The TCP timeout is 1 s with the `local` profile, 10 s with `lan` and 30 s with `wan`.
      "key profile": passedMs < 9_000 && "gives up on a silent member within seconds",
      "key broadcast_timeout": errorMessage,
    };
  },
};

const unreachableSeed: Scenario = {
  title: "a member that finds nobody",
  expected: {
    "key retry_interval": "a second between the tries",
    "key retry_max_attempts": ["2 tries", "exit code 1"],
  },
  async play(harness) {
    const startMs = performance.now();
    const agent = await harness.launch({
      retry_join: ["127.0.0.1:1"],
      retry_interval: "1s",
      retry_max_attempts: 1,
    });
    await agent.sees("Join failed");
    const exitCode = await agent.ends();
    const passedMs = performance.now() - startMs;
    const attempts = agent.output.split("Joining cluster...").length - 1;
    return {
      // With the default `retry_interval` of 30 s, the agent would take longer than this.
      "key retry_interval": passedMs > 1_000 && passedMs < 25_000 && "a second between the tries",
      "key retry_max_attempts": [`${attempts} tries`, `exit code ${exitCode}`],
    };
  },
};

const shortCoalescing: Scenario = {
  title: "a short coalescing delay",
  referenceForms: [],
  expected: { "key coalesce_delay": "delivers consecutive events of a burst" },
  async play(harness) {
    const client = await harness.client(await harness.start({ coalesce_delay: "10ms" }));
    const events = client.events("user");
    await events.ready;
    // With the default delay, a window would hold dozens of these events, and deliver only the last.
    let previous: bigint | undefined;
    let hasConsecutive = false;
    const send = async (): Promise<boolean> => {
      await client.userEvent("deploy", "", { coalesce: true });
      return hasConsecutive;
    };
    const receive = async (): Promise<void> => {
      for await (const event of events) {
        if (event.kind !== "user") continue;
        hasConsecutive = previous === event.lamportTime - 1n;
        if (hasConsecutive) return;
        previous = event.lamportTime;
      }
    };
    await Promise.all([until("consecutive events", send), receive()]);
    return { "key coalesce_delay": "delivers consecutive events of a burst" };
  },
};

const strictOrder: Scenario = {
  title: "handlers in strict order",
  referenceForms: [],
  expected: { "key handler_order": ["slow", "quick"] },
  async play(harness) {
    const agent = await harness.start({
      handler_order: "strict",
      log_level: "debug",
      event_handlers: ["user=sleep 0.3; echo slow", "user=echo quick"],
    });
    await (await harness.client(agent)).userEvent("deploy", "", { coalesce: false });
    await agent.sees("script output: quick");
    return { "key handler_order": agent.output.match(/(?<=script output: )\w+/g) };
  },
};

/** The scenarios of this file, slowest first. */
export const timingScenarios: readonly Scenario[] = [
  reaping,
  flapping,
  refused,
  shortTimeouts,
  unreachableSeed,
  shortCoalescing,
  strictOrder,
];
