/**
 * The instances of an agent: those of its configuration, and those that clients have registered. One
 * that is registered takes the place of a configured one with the same id, until it is removed.
 *
 * An agent without instances does not load this, nor the code of the checks.
 */
import type { Tags } from "@x/serf";
import { findById, notFound, wordOf } from "../drain-targets.ts";
import { type Heartbeat, type OwnInstance, ServiceError } from "../rpc/service-calls.ts";
import { TtlCheck } from "../services/checks/ttl-check.ts";
import { isCheckState } from "../services/definitions/check-definition.ts";
import { definitionWarnings } from "../services/definitions/definition-warnings.ts";
import {
  type InstanceDefinition,
  readDefinitions,
} from "../services/definitions/instance-definition.ts";
import { Announcer, requireDrainRoom } from "../services/own/announcer.ts";
import { OwnInstances, type OwnInstancesPorts } from "../services/own/own-instances.ts";
import type { SavedInstances } from "./instances-file.ts";

/** The first protocol version that has tags. Source: Serf specification §8.1. */
const TAGS_PROTOCOL = 3;
/**
 * A registration waits only this long for the first results. The program that registers may not
 * answer its own check until the call has returned.
 */
const REGISTER_WAIT_MS = 1_000;
/** The definitions of registered instances with their checks, in bytes of JSON. */
const REGISTERED_BYTES_LIMIT = 1_048_576;

/** The member that has the instances. */
export interface InstanceHome {
  readonly protocol: number;
  /** Its tags, without those of the instances. */
  readonly tags: () => Tags;
  /** Its IP address. */
  readonly advertised: () => string;
}

type Definitions = readonly InstanceDefinition[];

/**
 * Checks what a start would announce, and runs nothing.
 *
 * @throws the text for the operator; an `AggregateError` for invalid entries.
 */
export function checkStart(
  entries: readonly unknown[],
  saved: SavedInstances,
  { protocol, tags }: Omit<InstanceHome, "advertised">,
): void {
  const registered = readSaved(saved);
  const definitions = merged(readDefinitions(entries), registered);
  besideRegistered(registered, () => {
    requireTags(protocol, definitions);
    const announcer = new Announcer(definitions.map(({ fields }) => fields));
    requireDrainRoom(announcer.announce(tags(), () => ({ state: "critical" })));
  });
}

/** Has no instances until `configure` is called. Its changes run one after the other. */
export class AgentInstances {
  readonly running: OwnInstances;
  readonly #home: InstanceHome;
  readonly #log: OwnInstancesPorts["log"];
  #configured: Definitions = [];
  #registered: Definitions;
  #lastChange: Promise<unknown> = Promise.resolve();

  /** @throws the text for the operator if a saved instance is invalid. */
  constructor(home: InstanceHome, saved: SavedInstances, ports: OwnInstancesPorts) {
    this.#home = home;
    this.#log = ports.log;
    this.#registered = readSaved(saved);
    const reports = new Map(saved.reports.map((report) => [report.check, report]));
    this.running = new OwnInstances({
      ...ports,
      savedReport(checkId) {
        const report = reports.get(checkId);
        reports.delete(checkId);
        return isCheckState(report?.state) ? report : undefined;
      },
    });
  }

  /** What a restart needs. */
  get saved(): Omit<SavedInstances, "drains"> {
    const reports = this.#ttlChecks(this.running.all).flatMap(({ definition, lastReport }) =>
      lastReport === undefined ? [] : { ...lastReport, check: definition.id },
    );
    return { registered: this.#registered.map(({ entry }) => entry), reports };
  }

  list(): readonly OwnInstance[] {
    return this.running.all.map(({ definition, state, heldUntilMs, checks }) => ({
      ...definition.fields,
      state,
      isRegistered: this.#registered.includes(definition),
      heldUntilMs,
      checks: checks.map(({ definition: { id, name, notes, kind }, state, output }) => {
        return { id, name, notes, kind, state, output };
      }),
    }));
  }

  /**
   * Replaces the configured instances.
   *
   * @param tags - those that the member will have.
   * @throws the text for the operator. Nothing has changed then.
   */
  configure(entries: readonly unknown[], tags: Tags): Promise<void> {
    return this.#inOrder(async () => {
      const configured = readDefinitions(entries);
      besideRegistered(this.#registered, () => {
        this.#checkRoom(merged(configured, this.#registered), tags);
      });
      for (const text of hidingWarnings(configured, this.#registered)) this.#log("WARN", text);
      await this.#apply(configured, this.#registered);
    });
  }

  /** @throws {ServiceError} `refused`. */
  register(entries: readonly unknown[]): Promise<{ ids: string[]; warnings: string[] }> {
    return this.#inOrder(async () => {
      let added: Definitions;
      let registered: Definitions;
      try {
        added = readRegistered(entries);
        registered = merged(this.#registered, added);
        checkRegistered(registered);
        checkCheckIds(merged(this.#configured, registered));
        this.#checkRoom(merged(this.#configured, registered), this.#home.tags());
      } catch (error) {
        if (!(error instanceof RangeError || error instanceof AggregateError)) throw error;
        throw new ServiceError("refused", error.message, { cause: error });
      }
      await this.#apply(this.#configured, registered, REGISTER_WAIT_MS);
      return {
        ids: added.map(({ fields }) => fields.id),
        warnings: [
          ...added.flatMap(definitionWarnings),
          ...hidingWarnings(this.#configured, added),
        ],
      };
    });
  }

  /** @throws {ServiceError} `not-found`, or `refused` for an instance of the configuration. */
  deregister(id: string): Promise<void> {
    return this.#inOrder(async () => {
      const found = this.running.find(id)?.definition;
      if (found === undefined) throw notFound("instance", id, this.running.fields);
      if (!this.#registered.includes(found)) {
        const advice = "remove it there and reload, or drain it";
        throw new ServiceError(
          "refused",
          `${wordOf(id)} is in the agent's configuration: ${advice}`,
        );
      }
      await this.#remove(found);
    });
  }

  /** Removes an instance of either kind. One of the configuration is back after a reload. */
  expire(id: string): Promise<void> {
    const found = this.running.find(id)?.definition;
    return this.#inOrder(async () => {
      // It may have been registered again meanwhile.
      if (found === undefined || this.running.find(id)?.definition !== found) return;
      this.#log(
        "WARN",
        `Removing ${wordOf(id)}: critical for its deregister_critical_service_after`,
      );
      await this.#remove(found);
    });
  }

  /**
   * @returns whether the state of the check has changed.
   * @throws {ServiceError} `not-found` or `refused`.
   */
  report(heartbeat: Heartbeat): boolean {
    const { state = "passing", output = "" } = heartbeat;
    if (!isCheckState(state)) {
      const text = `the state is ${JSON.stringify(state)}: give passing, warning or critical`;
      throw new ServiceError("refused", text);
    }
    const check = this.#findTtlCheck(heartbeat);
    const hasChanged = check.state !== state;
    check.report(state, output);
    return hasChanged;
  }

  #findTtlCheck({ id, check: checkId }: Heartbeat): TtlCheck {
    const instance = id === undefined ? undefined : this.running.find(id);
    if (id !== undefined && instance === undefined) {
      throw notFound("instance", id, this.running.fields);
    }
    const checks = (instance === undefined ? this.running.all : [instance])
      .flatMap((each) => each.checks)
      .filter(({ definition }) => definition.id === (checkId ?? (instance && definition.id)));
    const name = wordOf((checkId ?? id ?? "").slice(0, 200));
    if (checks.length === 0 && (checkId !== undefined || id === undefined)) {
      throw new ServiceError("not-found", `this member has no check ${name}`);
    }
    const [found, ...others] = this.#ttlChecks([{ checks }]);
    if (found === undefined) throw new ServiceError("refused", `${name} has no ttl to report to`);
    if (others.length === 0) return found;
    const ids = [found, ...others].map(({ definition }) => wordOf(definition.id)).join(", ");
    throw new ServiceError("refused", `${name} has several ttl checks: name one of ${ids}`);
  }

  #ttlChecks(instances: readonly { readonly checks: readonly object[] }[]): readonly TtlCheck[] {
    return instances.flatMap(({ checks }) => checks.filter((check) => check instanceof TtlCheck));
  }

  #checkRoom(definitions: Definitions, tags: Tags): void {
    requireTags(this.#home.protocol, definitions);
    requireDrainRoom(this.running.tryOut(definitions, tags));
  }

  #remove(definition: InstanceDefinition): Promise<void> {
    const without = (list: Definitions): Definitions => list.filter((each) => each !== definition);
    return this.#apply(without(this.#configured), without(this.#registered), REGISTER_WAIT_MS);
  }

  async #apply(configured: Definitions, registered: Definitions, waitMs?: number): Promise<void> {
    await this.running.apply(merged(configured, registered), {
      advertised: this.#home.advertised(),
      ...(waitMs !== undefined && { waitMs }),
    });
    [this.#configured, this.#registered] = [configured, registered];
  }

  #inOrder<Result>(change: () => Promise<Result>): Promise<Result> {
    const changed = this.#lastChange.then(change);
    this.#lastChange = changed.catch(() => undefined);
    return changed;
  }
}

/** The earlier ones that no later one replaces, and then the later ones. */
function merged(earlier: Definitions, later: Definitions): Definitions {
  return [...earlier.filter((each) => !isReplaced(each, later)), ...later];
}

function isReplaced({ fields }: InstanceDefinition, later: Definitions): boolean {
  return later.some((each) => findById([fields], each.fields.id) !== undefined);
}

function hidingWarnings(configured: Definitions, registered: Definitions): readonly string[] {
  return configured
    .filter((each) => isReplaced(each, registered))
    .map(({ fields }) => wordOf(fields.id))
    .map(
      (id) =>
        `The registered ${id} takes the place of the configured one, until it is deregistered`,
    );
}

/** Whoever can reach the agent's ports must not be able to run commands on its machine. */
function readRegistered(entries: readonly unknown[]): Definitions {
  const definitions = readDefinitions(entries);
  const scripted = definitions.find(({ checks }) => checks.some(({ kind }) => kind === "script"));
  if (scripted === undefined) return definitions;
  throw new RangeError(
    `${wordOf(scripted.fields.id)} has a script check: scripts come only from the agent's own configuration`,
  );
}

function readSaved({ registered, path }: SavedInstances): Definitions {
  try {
    return readRegistered(registered);
  } catch (error) {
    const text = `${path} is damaged: ${(error as Error).message}`;
    throw new Error(text, { cause: error });
  }
}

/** The operator sees only the configuration, which may be within the limits by itself. */
function besideRegistered(registered: Definitions, check: () => void): void {
  try {
    check();
  } catch (error) {
    if (registered.length === 0) throw error;
    const note = `That counts ${registered.length} registered instances, from the agent's file *.instances`;
    throw new RangeError(`${(error as Error).message}. ${note}`, { cause: error });
  }
}

function checkRegistered(registered: Definitions): void {
  const byteCount = Buffer.byteLength(JSON.stringify(registered.map(({ entry }) => entry)));
  if (byteCount <= REGISTERED_BYTES_LIMIT) return;
  throw new RangeError(
    `the registered definitions would have ${byteCount} bytes: the limit is 1 MiB`,
  );
}

/** A heartbeat may name a check without its instance. */
function checkCheckIds(definitions: Definitions): void {
  const ids = new Set<string>();
  for (const { id } of definitions.flatMap(({ checks }) => checks)) {
    if (ids.has(id)) throw new RangeError(`another instance has a check with the id ${wordOf(id)}`);
    ids.add(id);
  }
}

function requireTags(protocol: number, definitions: Definitions): void {
  if (definitions.length === 0 || protocol >= TAGS_PROTOCOL) return;
  throw new RangeError(`Services need tags: use protocol ${TAGS_PROTOCOL} or a later one`);
}
