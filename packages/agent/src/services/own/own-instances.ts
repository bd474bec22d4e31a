/** The instances of one member with their running checks: their tags, and their answers to queries. */
import { isDeepStrictEqual } from "node:util";
import type { Tags } from "@x/serf";
import {
  type AnnouncedInstance,
  type Announcement,
  DOCUMENT_QUERY,
  documentAnswer,
  type InstanceFields,
  isSameService,
} from "@x/serf/services";
import { drainOf, findById, wordOf } from "../../drain-targets.ts";
import { limitLines, type WriteLine } from "../../log/line-limit.ts";
import type { Drain } from "../../rpc/service-calls.ts";
import { CHECK_QUERY, checkAnswer } from "../check-query.ts";
import { atAddress, ownAddress } from "../checks/own-address.ts";
import { type CheckPorts, RunningCheck } from "../checks/running-check.ts";
import { TtlCheck, type TtlReport } from "../checks/ttl-check.ts";
import type { CheckDefinition } from "../definitions/check-definition.ts";
import { definitionWarnings } from "../definitions/definition-warnings.ts";
import type { InstanceDefinition } from "../definitions/instance-definition.ts";
import { detailsAnswer, INSTANCE_QUERY } from "../instance-query.ts";
import { Announcer } from "./announcer.ts";
import { type LiveCheck, LiveInstance } from "./live-instance.ts";

/** A check with a long time-out delays a start or reload only this long. */
const FIRST_RESULT_WAIT_MS = 10_000;

/** What the instances need from the program that runs them. */
export interface OwnInstancesPorts {
  readonly log: WriteLine;
  /** The tags may have changed. It is not called for what `apply` changes. */
  readonly onChange: () => void;
  /** A check asks that its instance is removed. */
  readonly onExpired: (id: string) => void;
  /** The drains of the member, of its services and of single instances. */
  readonly drains: () => readonly Drain[];
  readonly environment: CheckPorts["environment"];
  /** The last report to a `ttl` check before the program started. */
  readonly savedReport?: (checkId: string) => TtlReport | undefined;
}

/** How `apply` starts new checks. */
export interface ApplyOptions {
  /** The member's IP address. */
  readonly advertised: string;
  /** How long their first results may take. */
  readonly waitMs?: number;
}

/** Has no instances until `apply` is called. */
export class OwnInstances {
  readonly #ports: OwnInstancesPorts;
  #instances: ReadonlyMap<string, LiveInstance> = new Map();
  #announcer = new Announcer();
  /** What `apply` waits for. */
  #next: { readonly announcer: Announcer; readonly checks: readonly LiveCheck[] } | undefined;
  #isClosed = false;

  constructor(ports: OwnInstancesPorts) {
    this.#ports = { ...ports, log: limitLines("services", ports.log) };
  }

  get all(): readonly LiveInstance[] {
    return [...this.#instances.values()];
  }

  get fields(): readonly InstanceFields[] {
    return this.all.map(({ definition }) => definition.fields);
  }

  /** Of their document. */
  get hash(): string {
    return this.#announcer.document.hash;
  }

  find(id: string): LiveInstance | undefined {
    return this.#instances.get(findById(this.fields, id)?.id ?? "");
  }

  /**
   * The tags for the present states. After `close` every instance is critical.
   *
   * @throws {RangeError} if the other tags leave no room.
   */
  announce(otherTags: Tags): Announcement {
    return this.#announceWith(this.#announcer, otherTags, this.#ports.drains());
  }

  /** @throws {RangeError} if these tags leave no room, now or after an `apply` that is under way. */
  checkRoom(otherTags: Tags, drains: readonly Drain[] = this.#ports.drains()): void {
    this.#announceWith(this.#announcer, otherTags, drains);
    if (this.#next !== undefined) this.#announceWith(this.#next.announcer, otherTags, drains);
  }

  /**
   * What would be announced after `apply`.
   *
   * @throws {RangeError} if that is above a limit.
   */
  tryOut(definitions: readonly InstanceDefinition[], otherTags: Tags): Announcement {
    return this.#announceWith(this.#announcerFor(definitions), otherTags, this.#ports.drains());
  }

  /**
   * Replaces the instances. A check that has not changed keeps its state. The old instances stay
   * until the new checks have run once. Call `tryOut` first. Calls must not overlap.
   */
  async apply(definitions: readonly InstanceDefinition[], options: ApplyOptions): Promise<void> {
    if (this.#isClosed) return;
    const announcer = this.#announcerFor(definitions);
    const host = ownAddress(options.advertised);
    const running = new Set(this.all.flatMap(({ checks }) => checks));
    const planned = definitions.map((each) => [each, this.#checksFor(each, host)] as const);
    const checks = planned.flatMap(([, own]) => own);
    this.#next = { announcer, checks };
    const results = checks.flatMap((check) => (running.has(check) ? [] : check.firstResult));
    await allWithin(results, options.waitMs ?? FIRST_RESULT_WAIT_MS);
    this.#next = undefined;
    if (this.#isClosed) return;
    for (const check of checks) running.delete(check);
    for (const check of running) check.close();
    const before = this.#instances;
    this.#announcer = announcer;
    this.#instances = new Map(planned.map((each) => [each[0].fields.id, this.#place(...each)]));
    for (const [id, instance] of before) {
      if (this.#instances.has(id)) continue;
      instance.close();
      this.#ports.log("INFO", `The instance ${wordOf(id)} is removed`);
    }
  }

  /** Runs the scripts that do not pass once more, as if for the first time. */
  async retryScripts(waitMs: number): Promise<void> {
    const runs = this.all.flatMap((instance) =>
      instance.checks.flatMap((check) => {
        if (check instanceof TtlCheck || check.definition.kind !== "script") return [];
        if (check.state === "passing") return [];
        instance.forgetChanges();
        return check.startOver();
      }),
    );
    await allWithin(runs, waitMs);
  }

  /** @returns `undefined` if the query is not about these instances. */
  answer(
    { name, payload }: { readonly name: string; readonly payload: Uint8Array },
    byteLimit: number,
  ): Uint8Array | undefined {
    if (name === DOCUMENT_QUERY)
      return documentAnswer(payload, this.#announcer.document, byteLimit);
    const asked = Buffer.from(payload).toString();
    if (name === CHECK_QUERY) {
      const named = this.all.filter((each) => isSameService(each.definition.fields.service, asked));
      // Who asks by the name knows only the port tag, which shows a usable instance if there is one.
      const found = named.find(({ state }) => state === "warning") ?? named[0];
      if (found === undefined) return undefined;
      const { state, output } = found;
      return checkAnswer(
        state === "held" || state === "standby" ? "critical" : state,
        output,
        byteLimit,
      );
    }
    const found = name === INSTANCE_QUERY ? this.#instances.get(asked) : undefined;
    if (found === undefined) return undefined;
    const { state, output, sinceMs, heldUntilMs } = found;
    const drain = this.#drainOf(found.definition.fields);
    const details = { sinceMs, heldUntilMs, drain, ...(state !== "passing" && { output }) };
    return detailsAnswer(details, byteLimit);
  }

  /** Stops all checks, and kills scripts that are running. */
  close(): void {
    this.#isClosed = true;
    for (const check of this.#next?.checks ?? []) check.close();
    for (const instance of this.all) {
      instance.close();
      for (const check of instance.checks) check.close();
    }
  }

  #announcerFor(definitions: readonly InstanceDefinition[]): Announcer {
    return new Announcer(
      definitions.map(({ fields }) => fields),
      this.#announcer,
    );
  }

  #announceWith(announcer: Announcer, otherTags: Tags, drains: readonly Drain[]): Announcement {
    const reasons = new Map(drains.map(({ id, reason }) => [id, reason]));
    return announcer.announce(otherTags, ({ id }): Omit<AnnouncedInstance, "fields"> => {
      if (reasons.has(id)) return { state: "drained", drainReason: reasons.get(id) };
      const instance = this.#isClosed ? undefined : this.#instances.get(id);
      return { state: instance?.state ?? "critical" };
    });
  }

  #drainOf(fields: InstanceFields): Drain | undefined {
    return drainOf(fields, this.#ports.drains());
  }

  #checksFor({ fields, checks }: InstanceDefinition, memberHost: string): readonly LiveCheck[] {
    const before = this.#instances.get(fields.id)?.checks ?? [];
    return checks.map((given) => {
      const definition = atAddress(given, fields.ownAddress ?? memberHost, fields.port);
      const old = before.find((check) => check.definition.id === definition.id);
      if (old !== undefined && isDeepStrictEqual(old.definition, definition)) return old;
      return this.#startCheck(definition, old, () => this.#instances.get(fields.id)?.update());
    });
  }

  #startCheck(
    definition: CheckDefinition,
    old: LiveCheck | undefined,
    onResult: () => void,
  ): LiveCheck {
    const { environment, savedReport } = this.#ports;
    if (definition.kind !== "ttl") return new RunningCheck(definition, { onResult, environment });
    const report = old instanceof TtlCheck ? old.lastReport : savedReport?.(definition.id);
    return new TtlCheck(definition, report, onResult);
  }

  #place(definition: InstanceDefinition, checks: readonly LiveCheck[]): LiveInstance {
    const { fields } = definition;
    const { log, onChange, onExpired } = this.#ports;
    const old = this.#instances.get(fields.id);
    if (!isDeepStrictEqual(old?.definition.checks, definition.checks)) {
      for (const text of definitionWarnings(definition)) log("WARN", text);
    }
    old?.redefine(definition, checks);
    return (
      old ??
      new LiveInstance(definition, checks, {
        log,
        onChange,
        onExpired: () => onExpired(fields.id),
        isDrained: () => {
          const present = this.#instances.get(fields.id)?.definition.fields ?? fields;
          return this.#drainOf(present) !== undefined;
        },
      })
    );
  }
}

/** Resolves when all have, or when the time is over. */
async function allWithin(promises: readonly Promise<void>[], waitMs: number): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  await Promise.race([
    Promise.all(promises),
    new Promise((resolve) => (timer = setTimeout(resolve, waitMs))),
  ]);
  clearTimeout(timer);
}
