/** One instance of this member: its running checks, and the state that follows from them. */
import { startLongTimer } from "@x/swim/node";
import { wordOf } from "../../drain-targets.ts";
import type { LogLevel } from "../../log/log-level.ts";
import type { OwnInstance } from "../../rpc/service-calls.ts";
import { cutOutput } from "../checks/check-output.ts";
import { worstState } from "../checks/check-rules.ts";
import { isStandbyOutput } from "../checks/probes.ts";
import type { RunningCheck } from "../checks/running-check.ts";
import type { TtlCheck } from "../checks/ttl-check.ts";
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import { FlapHold } from "./flap-hold.ts";

/** A check of any kind. */
export type LiveCheck = RunningCheck | TtlCheck;

/**
 * Others learn at once that a held instance fails, but only this often that it passes again. So an
 * instance that flaps very fast cannot flood the cluster.
 */
const HELD_NEWS_MS = 2_000;

/** What an instance needs from its surroundings. */
export interface InstancePorts {
  readonly log: (level: LogLevel, text: string) => void;
  /** `state` has changed. */
  readonly onChange: () => void;
  /** A check has been critical for its `deregister_critical_service_after`. */
  readonly onExpired: () => void;
  readonly isDrained: () => boolean;
}

/** Its owner starts and closes the checks, and calls `update` after each of their results. */
export class LiveInstance {
  readonly #ports: InstancePorts;
  #definition: InstanceDefinition;
  #checks: readonly LiveCheck[];
  #hold = new FlapHold();
  #isUsable: boolean | undefined;
  #state: OwnInstance["state"] = "critical";
  /** The times below are monotonic. */
  #heldNewsMs = -Infinity;
  readonly #criticalSinceMs = new WeakMap<LiveCheck, number>();
  #loggedState = "";
  #timer: { cancel(): void } | undefined;

  constructor(definition: InstanceDefinition, checks: readonly LiveCheck[], ports: InstancePorts) {
    this.#definition = definition;
    this.#checks = checks;
    this.#ports = ports;
    this.#follow();
  }

  get definition(): InstanceDefinition {
    return this.#definition;
  }

  get checks(): readonly LiveCheck[] {
    return this.#checks;
  }

  get state(): OwnInstance["state"] {
    return this.#state;
  }

  /** Unix milliseconds; `undefined` if it is not held. */
  get heldUntilMs(): number | undefined {
    const { releaseMs } = this.#hold;
    return releaseMs && Math.round(Date.now() + releaseMs - performance.now());
  }

  /** Since when a check has not passed, in Unix milliseconds; `undefined` if all pass. */
  get sinceMs(): number | undefined {
    const times = this.#checks.flatMap((each) => (each.state === "passing" ? [] : each.sinceMs));
    return times.length === 0 ? undefined : Math.min(...times);
  }

  /** What the checks in the worst state have said last. */
  get output(): string {
    const said = this.#worstChecks.map(({ output }) => output).join("; ");
    const output = this.#checks.length === 0 ? "it has no check" : said;
    const { heldUntilMs } = this;
    if (heldUntilMs === undefined) return cutOutput(output);
    const until = new Date(heldUntilMs).toISOString().replace(/\.\d+/, "");
    const last = output === "" ? "" : `; last result: ${output}`;
    return cutOutput(`held until ${until}, since it changes too often${last}`);
  }

  /** With other checks than before, the past no longer counts towards a hold. */
  redefine(definition: InstanceDefinition, checks: readonly LiveCheck[]): void {
    if (!checks.some((check) => this.#checks.includes(check))) this.forgetChanges();
    this.#definition = definition;
    this.#checks = checks;
    this.#follow();
  }

  forgetChanges(): void {
    this.#hold = new FlapHold();
    this.#isUsable = undefined;
  }

  update(): void {
    const before = this.#state;
    this.#follow();
    if (this.#state !== before) this.#ports.onChange();
  }

  close(): void {
    this.#timer?.cancel();
  }

  get #worstChecks(): readonly LiveCheck[] {
    const worst = worstState(this.#checks.map(({ state }) => state));
    return this.#checks.filter(({ state }) => state === worst);
  }

  #follow(): void {
    const nowMs = performance.now();
    const checked = this.#worstChecks[0]?.state ?? "passing";
    const isUsable = checked !== "critical";
    // A restart during a drain is what an operator should do, and disturbs nobody.
    if (this.#isUsable === !isUsable && !this.#ports.isDrained()) this.#hold.observeChange(nowMs);
    this.#isUsable = isUsable;
    this.#hold.observeTime(nowMs);
    const { releaseMs } = this.#hold;
    let newsMs = Infinity;
    if (!isUsable) {
      const isStandby = this.#worstChecks.every(({ output }) => isStandbyOutput(output));
      this.#state = isStandby ? "standby" : "critical";
    } else if (releaseMs === undefined) this.#state = checked;
    else if (this.#state !== "held") {
      if (nowMs >= this.#heldNewsMs) {
        this.#state = "held";
        this.#heldNewsMs = nowMs + HELD_NEWS_MS;
      } else newsMs = this.#heldNewsMs;
    }
    this.#log(releaseMs === undefined ? this.#state : "held");
    this.#plan(Math.min(releaseMs ?? Infinity, newsMs), nowMs);
  }

  #plan(updateMs: number, nowMs: number): void {
    const expiryMs = Math.min(...this.#checks.map((check) => this.#expiryMs(check, nowMs)));
    const wake = expiryMs <= updateMs ? this.#ports.onExpired : (): void => this.update();
    const delayMs = Math.min(expiryMs, updateMs) - nowMs;
    this.#timer?.cancel();
    if (delayMs < Infinity) this.#timer = startLongTimer(wake, Math.max(0, Math.ceil(delayMs)));
  }

  #expiryMs(check: LiveCheck, nowMs: number): number {
    if (check.state !== "critical") this.#criticalSinceMs.delete(check);
    else if (!this.#criticalSinceMs.has(check)) this.#criticalSinceMs.set(check, nowMs);
    const sinceMs = this.#criticalSinceMs.get(check) ?? Infinity;
    return sinceMs + (check.definition.deregisterAfterMs ?? Infinity);
  }

  #log(state: OwnInstance["state"]): void {
    if (state === this.#loggedState) return;
    this.#loggedState = state;
    const { service, id } = this.#definition.fields;
    const name = id === service ? service : `${service} (${wordOf(id)})`;
    const level = state === "passing" || state === "standby" ? "INFO" : "WARN";
    this.#ports.log(level, `Service ${name} is ${state}: ${JSON.stringify(this.output)}`);
  }
}
