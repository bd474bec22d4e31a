/** Plays a history on simulated members, and observes their applications after each step. */
import { Simulation } from "@x/simulator";
import {
  payloadText,
  resolveSwimOptions,
  type Endpoint,
  type Member,
  type Swim,
  type SwimEvent,
  type SwimOptionsInput,
  type SwimReport,
} from "@x/swim";
import { Application, clusterOf, REJECTED_NAME } from "./application.ts";
import type { ChangedOptions, ClusterName, History, Load, Step } from "./history.ts";

const MINUTE_MS = 60_000;
const FOREIGN_SEED = "foreign-seed";

/** What the applications saw during one step and the two minutes after it. Lower is better. */
export interface Observation {
  /** The fraction of the step's broadcast deliveries that never happened. */
  readonly missedDeliveryRatio: number;
  /** Member list entries that are missing, outdated or superfluous at the end. */
  readonly wrongEntries: number;
  /** Entries about a member of the other cluster, in either cluster. */
  readonly foreignEntries: number;
  /** Reported deaths of members that were running and reachable. */
  readonly falsePositives: number;
  /** Push/pulls in the second minute, cluster-wide. */
  readonly pushPulls: number;
}

export class HistoryRunner {
  readonly #history: History;
  readonly #options: Partial<SwimOptionsInput>;
  readonly #simulation: Simulation<Swim, SwimEvent, SwimReport>;
  readonly #running = new Map<string, Application>();
  /** The names that every member of the home cluster should list. */
  readonly #members = new Set<string>();
  #startCount = 0;
  #broadcastCount = 0;

  constructor(history: History, options: Partial<SwimOptionsInput>) {
    this.#history = history;
    this.#options = options;
    this.#simulation = new Simulation({
      seed: history.seed,
      network: { latency: { kind: "uniform", minMs: 0.2, maxMs: 3 } },
    });
    this.#start(FOREIGN_SEED, "foreign");
    this.#startCluster(history.memberCount);
  }

  run(step: Step): Observation {
    const simulation = this.#simulation;
    const subject = this.#memberAt(Math.floor(step.subject * this.#members.size));
    const loss = simulation.impair({ from: "all", to: "all", datagramLossRatio: step.lossRatio });
    const sent = "load" in step ? this.#scheduleBroadcasts(step.load) : [];
    this.#perform(step, subject);
    simulation.runFor(MINUTE_MS);
    loss.heal();
    const running = [...this.#running.values()];
    for (const application of running) application.pushPullCount = 0;
    simulation.runFor(MINUTE_MS);

    const home = [...this.#members].map((name) => this.#application(name));
    const missed = home.flatMap(({ delivered }) => sent.filter((text) => !delivered.has(text)));
    const truth = home.map(({ swim }) => entryOf(swim.localMember));
    const wasDown = ["restart", "partition", "address-reuse"].includes(step.kind);
    return {
      missedDeliveryRatio: missed.length / Math.max(1, sent.length * home.length),
      wrongEntries: home.flatMap(({ swim }) => difference(swim.members().map(entryOf), truth))
        .length,
      foreignEntries: running.flatMap(({ swim }) =>
        swim.members().filter((member) => clusterOf(member) !== clusterOf(swim.localMember)),
      ).length,
      falsePositives: home.flatMap(({ deaths, swim }) =>
        deaths
          .splice(0)
          .filter((name) => !(wasDown && [name, swim.localMember.name].includes(subject))),
      ).length,
      pushPulls: running.reduce((sum, { pushPullCount }) => sum + pushPullCount, 0),
    };
  }

  #perform(step: Step, subject: string): void {
    const simulation = this.#simulation;
    const peer = this.#memberAt([...this.#members].indexOf(subject) + 1);
    switch (step.kind) {
      case "broadcast":
        return;
      case "churn":
        for (const name of this.#members) {
          const meta = Buffer.from(`home ${simulation.nowMs}`.padEnd(400));
          simulation.call(name, (swim, nowMs) =>
            swim.updateMeta(meta, { timeoutMs: 0 }, nowMs, () => {}),
          );
        }
        return;
      case "idle":
        return simulation.runFor(step.durationMs);
      case "partition": {
        const outage = simulation.isolate(subject);
        simulation.runFor(step.durationMs);
        outage.heal();
        // Standard gossip never heals a long partition, so the operator joins the member again.
        return this.#join(subject, peer);
      }
      case "restart":
        this.#start(subject, "home", this.#crash(subject, step.durationMs), step.changed);
        return this.#join(subject, peer);
      case "merge":
        return this.#join(this.#startCluster(step.count), subject);
      case "leave":
        this.#members.delete(subject);
        return simulation.call(subject, (swim, nowMs) =>
          swim.leave({ timeoutMs: 0 }, nowMs, () => {}),
        );
      case "rejected-join":
        this.#start(REJECTED_NAME, "home");
        return this.#join(REJECTED_NAME, subject);
      case "address-reuse":
        this.#members.delete(subject);
        this.#start("foreign-member", "foreign", this.#crash(subject, 2 * MINUTE_MS));
        return this.#join("foreign-member", FOREIGN_SEED);
    }
  }

  #scheduleBroadcasts({ bytes, count, perSecond }: Load): string[] {
    return Array.from({ length: count }, (_, index) => {
      this.#broadcastCount += 1;
      const text = `${this.#broadcastCount}`.padEnd(bytes);
      const name = this.#memberAt(index);
      this.#simulation.after((1_000 * index) / perSecond, () =>
        this.#simulation.call(name, (_swim, nowMs) =>
          this.#application(name).broadcast(text, nowMs),
        ),
      );
      return text;
    });
  }

  /** Starts members that join each other, and returns the name of their seed. */
  #startCluster(count: number): string {
    const seed = `m${this.#startCount}`;
    for (let index = 0; index < count; index += 1) {
      const name = `m${this.#startCount}`;
      this.#start(name, "home");
      this.#members.add(name);
      if (name !== seed) this.#join(name, seed);
    }
    this.#simulation.runFor(MINUTE_MS);
    return seed;
  }

  #start(name: string, cluster: ClusterName, reused?: Endpoint, changed?: ChangedOptions): void {
    this.#startCount += 1;
    const endpoint = reused ?? { address: `10.0.0.${this.#startCount}`, port: 7_946 };
    const meta = Buffer.from(`${cluster} ${this.#startCount}`);
    const application = new Application(
      resolveSwimOptions({
        ...this.#options,
        ...changed,
        name,
        meta,
        advertiseEndpoint: endpoint,
        compress: false,
      }),
      this.#simulation.randomFor(`process ${this.#startCount}`),
      this.#history.vetoing.includes(cluster),
    );
    application.swim.start(this.#simulation.nowMs);
    this.#running.set(name, application);
    this.#simulation.addMember(name, application.swim, { endpoint });
  }

  /** Crashes a member, waits, and returns the address that has become free. */
  #crash(name: string, downMs: number): Endpoint {
    const { endpoint } = this.#application(name).swim.localMember;
    this.#running.delete(name);
    this.#simulation.crash(name);
    this.#simulation.runFor(downMs);
    this.#simulation.removeMember(name);
    return endpoint;
  }

  #join(name: string, seed: string): void {
    const { endpoint } = this.#application(seed).swim.localMember;
    this.#simulation.call(name, (swim, nowMs) =>
      swim.join([{ endpoint, text: seed }], nowMs, () => {}),
    );
  }

  #memberAt(index: number): string {
    return [...this.#members][index % this.#members.size] ?? "";
  }

  #application(name: string): Application {
    const application = this.#running.get(name);
    if (application === undefined) throw new Error(`${name} is not running`);
    return application;
  }
}

function entryOf({ meta, name }: Member): string {
  return `${name} ${payloadText(meta)}`;
}

/** Returns the symmetric difference of two lists. */
function difference(a: readonly string[], b: readonly string[]): string[] {
  return [...a, ...b].filter((entry) => a.includes(entry) !== b.includes(entry));
}
