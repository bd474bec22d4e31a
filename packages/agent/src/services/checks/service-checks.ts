/** The services of one member with their running checks, and the tags that follow from them. */
import { isDeepStrictEqual } from "node:util";
import type { Tags } from "@x/serf";
import { type CheckState, serviceTags } from "@x/serf/services";
import type { LogLevel } from "../../log/log-level.ts";
import { checkAnswer } from "../check-query.ts";
import type { DeclaredService } from "./declared-service.ts";
import { atAddress, ownAddress } from "./own-address.ts";
import { RunningCheck } from "./running-check.ts";

/** A check with a long time-out delays a start or reload only this long. */
const FIRST_RUN_WAIT_MS = 10_000;
/** The default limit of an answer to a query, less its fields other than sender and payload. */
const ANSWER_BYTES = 1024 - 64;

/** Who hears of the checks. */
export interface ChecksListener {
  /** `tags` may have changed. It is not called for what `apply` changes. */
  readonly onChange: () => void;
  readonly log: (level: LogLevel, text: string) => void;
}

interface CheckedService {
  readonly service: DeclaredService;
  readonly check: RunningCheck | undefined;
}

/** Has no services until `apply` is called. */
export class ServiceChecks {
  readonly #listener: ChecksListener;
  #current: readonly CheckedService[] = [];
  /** What `apply` waits for. */
  #next: readonly CheckedService[] = [];
  #isClosed = false;

  constructor(listener: ChecksListener) {
    this.#listener = listener;
  }

  get services(): readonly DeclaredService[] {
    return this.#current.map(({ service }) => service);
  }

  /** The tags `service.NAME`, with the present states. */
  get tags(): Tags {
    return serviceTags(this.#current.map((each) => ({ ...each.service, check: stateOf(each) })));
  }

  /**
   * Replaces the services. A check that has not changed keeps its state. The old services stay until
   * the new checks have run once. Calls must not overlap.
   *
   * @param advertised - the member's IP address.
   */
  async apply(services: readonly DeclaredService[], advertised: string): Promise<void> {
    if (this.#isClosed) return;
    const host = ownAddress(advertised);
    const old = this.#current;
    const next = services.map((service) => this.#keepOrStart(atAddress(service, host)));
    this.#next = next;
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([
      Promise.all(next.flatMap(({ check }) => check?.firstRun ?? [])),
      new Promise((resolve) => (timer = setTimeout(resolve, FIRST_RUN_WAIT_MS))),
    ]);
    clearTimeout(timer);
    this.#current = next;
    for (const each of old)
      if (!next.some(({ check }) => check === each.check)) each.check?.close();
    for (const each of next) if (!old.includes(each)) this.#logState(each);
  }

  /**
   * The answer to the query for a check's output.
   *
   * @param memberName - the sender of the answer, whose name takes a part of its room.
   * @returns `undefined` if the payload names none of these services.
   */
  answer(payload: Uint8Array, memberName: string): Uint8Array | undefined {
    const name = Buffer.from(payload).toString();
    const found = this.#current.find(({ service }) => service.name === name);
    if (found === undefined) return undefined;
    const byteLimit = ANSWER_BYTES - Buffer.byteLength(memberName);
    return checkAnswer(stateOf(found), outputOf(found), byteLimit);
  }

  /** Stops all checks, and kills scripts that are running. */
  close(): void {
    this.#isClosed = true;
    for (const { check } of [...this.#current, ...this.#next]) check?.close();
  }

  #keepOrStart(service: DeclaredService): CheckedService {
    const old = this.#current.find((each) => each.service.name === service.name);
    if (old !== undefined && isDeepStrictEqual(old.service.check, service.check)) {
      return old.service.port === service.port ? old : { service, check: old.check };
    }
    if (service.check === undefined) return { service, check: undefined };
    const check: RunningCheck = new RunningCheck(service.check, () => {
      const changed = this.#current.find((each) => each.check === check);
      if (changed === undefined) return;
      this.#logState(changed);
      this.#listener.onChange();
    });
    return { service, check };
  }

  #logState(checked: CheckedService): void {
    const state = stateOf(checked);
    const output = JSON.stringify(outputOf(checked));
    const level = state === "passing" ? "INFO" : "WARN";
    this.#listener.log(level, `Service ${checked.service.name} is ${state}: ${output}`);
  }
}

function stateOf({ check }: CheckedService): CheckState {
  return check?.state ?? "passing";
}

function outputOf({ check }: CheckedService): string {
  return check?.output ?? "it has no check";
}
