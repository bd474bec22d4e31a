/** Compares `deregister_critical_service_after` with a model of the health check guide's rule. */
import { checksOf } from "@x/services";
import { runCount } from "@x/test-support";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { TestMember } from "../support/test-member.ts";

const TIMEOUT_SECONDS = 60;
/** The TTL of each check in seconds. The check `tcp` has none. */
const TTLS = { short: 20, long: 90, tcp: undefined };

type CheckId = keyof typeof TTLS;
type Form = "native" | "consul";
type State = "passing" | "critical";
type Step =
  | { kind: "register"; ids: CheckId[]; status: State; replacesChecks: boolean }
  | { kind: "register-check"; id: CheckId; status: State }
  | { kind: "report"; id: CheckId; state: State }
  | { kind: "wait"; seconds: number }
  | { kind: "restart" | "reload" | "neighbour" };

interface ModelCheck {
  /** When the check fails or failed, in seconds. */
  criticalAt: number;
  timerStartsAt: number;
  /** The last heartbeat. An initial `passing` status counts as one. */
  heartbeat?: { state: State; at: number };
}

class Model {
  now = 0;
  /** The instance's checks, or `undefined` if it is not registered. */
  checks: Map<CheckId, ModelCheck> | undefined;
  readonly #form: Form;

  constructor(form: Form) {
    this.#form = form;
  }

  apply(step: Step): void {
    if (step.kind === "register") {
      const keepsOthers = this.#form === "consul" && !step.replacesChecks;
      const kept = [...(this.checks ?? [])].filter(([id]) => keepsOthers || step.ids.includes(id));
      this.checks = new Map(kept);
      for (const id of step.ids) this.#register(id, step.status);
    } else if (step.kind === "register-check") this.#register(step.id, step.status);
    else if (step.kind === "report") this.#report(step.id, step.state);
    else if (step.kind === "restart") this.#restart();
    else if (step.kind === "wait") this.now += step.seconds;
    if (this.removalAt <= this.now) this.checks = undefined;
  }

  get removalAt(): number {
    const starts = [...(this.checks?.values() ?? [])].map(({ timerStartsAt }) => timerStartsAt);
    return Math.min(...starts) + TIMEOUT_SECONDS;
  }

  #grace(id: CheckId): number {
    return this.#form === "consul" ? (TTLS[id] ?? 0) : 0;
  }

  #register(id: CheckId, status: State): void {
    const old = this.checks?.get(id);
    const check = old ?? { criticalAt: this.now, timerStartsAt: this.now };
    this.checks?.set(id, check);
    if (old === undefined && status === "passing" && id !== "tcp") this.#report(id, status);
    else if (check.criticalAt <= this.now) {
      check.timerStartsAt = this.now + this.#grace(id);
    } else if (this.#grace(id) > 0) {
      check.criticalAt = check.timerStartsAt = this.now + this.#grace(id);
    }
  }

  #report(id: CheckId, state: State): void {
    const check = this.checks?.get(id);
    if (check === undefined) return;
    if (id !== "tcp") check.heartbeat = { state, at: this.now };
    check.criticalAt = this.now + (state === "passing" ? (TTLS[id] ?? Infinity) : 0);
    check.timerStartsAt =
      state === "passing" ? check.criticalAt : Math.min(check.timerStartsAt, this.now);
  }

  #restart(): void {
    for (const [id, check] of this.checks ?? []) {
      const { heartbeat } = check;
      const expiresAt = heartbeat?.state === "passing" ? heartbeat.at + (TTLS[id] ?? 0) : 0;
      check.criticalAt = Math.max(this.now, expiresAt);
      check.timerStartsAt = check.criticalAt + (heartbeat ? 0 : this.#grace(id));
    }
  }
}

function checkEntry(form: Form, id: CheckId, status: State): object {
  const timeout = { id, deregister_critical_service_after: `${TIMEOUT_SECONDS}s` };
  if (id !== "tcp") return { ...timeout, ttl: `${TTLS[id]}s`, status };
  return {
    ...timeout,
    tcp: ":80",
    interval: "10s",
    ...(form === "native" && { rise: 1, fall: 1 }),
  };
}

const isListed = (member: TestMember): boolean => member.states.includes("web");

function play(member: TestMember, form: Form, step: Step): void {
  const register = (entry: object, replacesChecks = false) =>
    member.apply({ kind: "register", services: [entry], replacesChecks });
  switch (step.kind) {
    case "register": {
      const checks = step.ids.map((id) => checkEntry(form, id, step.status));
      const service = { name: "web", port: 80, checks };
      return register(form === "consul" ? { service } : service, step.replacesChecks);
    }
    case "register-check": {
      const check = { ...checkEntry(form, step.id, step.status), name: step.id, service_id: "web" };
      return isListed(member) ? register({ check }) : undefined;
    }
    case "report": {
      const { id, state } = step;
      const key = checksOf(member.state).find(({ definition }) => definition.id === id)?.key;
      if (key === undefined) return;
      return member.apply(
        id === "tcp"
          ? { kind: "result", key, state, output: "" }
          : { kind: "heartbeat", check: id, state },
      );
    }
    case "wait":
      return member.wait(step.seconds * 1_000);
    case "restart":
      return member.restart();
    case "reload":
      return member.apply({ kind: "reload", services: [] });
    case "neighbour":
      return register({ name: "db" });
  }
}

function histories(form: Form, ids: CheckId[]): fc.Arbitrary<Step[]> {
  const id = fc.constantFrom(...ids);
  const state = fc.constantFrom<State>("critical", "passing");
  // A native check whose settings change is a new check, which other rules initialise.
  const status = form === "consul" ? state : fc.constant<State>("critical");
  const kind = <const Kind>(...kinds: Kind[]) => fc.constantFrom(...kinds);
  const step = fc.oneof(
    fc.record({
      kind: kind("register"),
      ids: fc.subarray(ids, { minLength: form === "consul" ? 0 : 1 }),
      status,
      replacesChecks: fc.boolean(),
    }),
    {
      arbitrary: fc.record({ kind: kind("register-check"), id, status }),
      weight: form === "consul" ? 1 : 0,
    },
    fc.record({ kind: kind("report"), id, state }),
    fc.record({ kind: kind("wait"), seconds: fc.constantFrom(1, 19, 20, 40, 59, 90) }),
    fc.record({ kind: kind("restart", "reload", "neighbour") }),
  );
  return fc.array(step, { maxLength: 24, size: "max" });
}

it.each<[Form, CheckId[]]>([
  ["consul", ["short", "long", "tcp"]],
  ["consul", ["long"]],
  ["native", ["short", "long"]],
  ["native", ["tcp"]],
])(
  "deregisters a %s instance with the checks %j exactly when the model does",
  async (form, ids) => {
    await fc.assert(
      fc.property(histories(form, ids), (steps) => {
        const [member, model] = [new TestMember({ services: [] }), new Model(form)];
        const compare = (step: Step): void => {
          play(member, form, step);
          model.apply(step);
          expect(isListed(member), `at ${model.now} s`).toBe(model.checks !== undefined);
        };

        steps.forEach(compare);
        compare({ kind: "wait", seconds: Math.min(model.removalAt - model.now, 3_600) - 1 });
        compare({ kind: "wait", seconds: 1 });
      }),
      { numRuns: runCount(300) },
    );
  },
);

it("grants no second TTL to a configured instance that a restart restores", () => {
  const check = checkEntry("consul", "long", "critical");
  const member = new TestMember({ services: [{ service: { name: "web", check } }] });
  member.apply({ kind: "heartbeat", check: "long", state: "critical" });
  member.wait(TIMEOUT_SECONDS * 1_000);

  member.restart();
  expect(member.states).toBe("web critical");
  member.wait(TIMEOUT_SECONDS * 1_000);

  expect(member.states).toBe("");
});
