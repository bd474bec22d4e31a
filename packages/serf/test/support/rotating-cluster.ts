/** A simulated encrypted cluster with keyring files, in which `rotateKey` runs in virtual time. */
import { SeededRandom } from "@x/simulator";
import {
  type KeyCluster,
  type KeyOutcome,
  type KeyRotation,
  rotateKey,
  type RotationAssumptions,
  SerfError,
} from "@x/serf";
import type { QueryAnswer } from "@x/serf/node";
import { Keyring } from "@x/swim";
import { setImmediate } from "node:timers/promises";
import { vi } from "vitest";
import { encodeBase64 } from "../../src/keys/base64.ts";
import { NO_RESPONSE } from "../../src/keys/key-tally.ts";
import { Cluster, type ClusterSetup } from "./cluster.ts";

const FIRST_KEY = new Uint8Array(32).fill(1);
const QUERY_TIMEOUT_MS = 3_200;
export const OLD_KEY: string = encodeBase64(FIRST_KEY);

interface Setup extends Pick<
  ClusterSetup,
  "seed" | "memberCount" | "network" | "options" | "swim" | "environmentOf"
> {
  /** The members that have no keyring file. */
  readonly unsaved?: readonly string[];
  /** The members that cannot write their keyring file. */
  readonly full?: readonly string[];
}

interface RotationOptions extends RotationAssumptions {
  readonly afterMs?: number;
  /** Hides the names of silent members, as a HashiCorp Serf agent does. */
  readonly hidesNames?: boolean;
  /** The number of the key operation that every member applies, but whose last response is lost. */
  readonly lossIndex?: number;
  /** Runs before each key operation, numbered from 0. Returning `kill` abandons the rotation. */
  readonly before?: (operation: string, index: number) => "kill" | undefined | void;
}

export type Result = KeyRotation | SerfError | "killed";

export class RotatingCluster extends Cluster {
  /** The keys that each member would restart with, primary first. */
  readonly #files: Map<string, readonly Uint8Array[]>;
  #hasProgress = false;

  constructor(
    { unsaved = [], full = [], environmentOf, ...setup }: Setup,
    files: Map<string, readonly Uint8Array[]> = new Map(),
  ) {
    super({
      ...setup,
      optionsOf(name) {
        const keys = files.get(name) ?? [FIRST_KEY];
        return { swim: { keyring: Keyring.create(keys, keys[0]) } };
      },
      environmentOf: (name) => ({
        ...environmentOf?.(name),
        ...(!unsaved.includes(name) && {
          saveKeyring(keys, settled) {
            if (full.includes(name)) return settled("no space left on device");
            files.set(name, keys);
            settled();
          },
        }),
      }),
    });
    this.#files = files;
    // Keys affect the size of compressed messages, and so the course of the simulation.
    const random = new SeededRandom(setup.seed).fork("keys");
    vi.spyOn(crypto, "getRandomValues").mockImplementation((bytes) => {
      random.fill(bytes as Uint8Array);
      return bytes;
    });
    this.form();
  }

  savedKeys(names: readonly string[] = this.names): string[][] {
    return names.map((name) => (this.#files.get(name) ?? [FIRST_KEY]).map(encodeBase64));
  }

  /** Whether some member, if restarted now, could not decrypt the messages of another. */
  get isSplit(): boolean {
    const rings = this.savedKeys();
    return rings.some((one) => rings.some(([primary = ""]) => !one.includes(primary)));
  }

  /** Stops a member gracefully, as a host does when it shuts down. */
  leave(name: string): void {
    this.call(name, (core, nowMs) => core.leave(nowMs, () => {}));
    this.simulation.runUntil(() => this.core(name).state === "left", { withinMs: 60_000 });
    this.simulation.crash(name);
  }

  forceLeave(via: string, name: string, options: { readonly prune: boolean }): void {
    this.call(via, (core, nowMs) => core.forceLeave(name, options, nowMs, () => {}));
  }

  /** Runs one rotation through each of the named members, all at the same time. */
  async rotate(...runs: readonly (readonly [string, RotationOptions?])[]): Promise<Result[]> {
    const results: Result[] = [];
    let runningCount = runs.length;
    const finished = Promise.all(
      runs.map(async ([via, options = {}], index) => {
        try {
          results[index] = await this.#rotate(via, options);
        } finally {
          runningCount -= 1;
        }
      }),
    );
    const drive = async (): Promise<void> => {
      // An immediate runs after all promise callbacks, so every rotation is then waiting for a query.
      for (await setImmediate(); runningCount > 0; await setImmediate()) {
        this.simulation.runUntil(() => this.#hasProgress, { withinMs: 60_000, everyMs: 2 });
        this.#hasProgress = false;
      }
    };
    await Promise.all([finished, drive()]);
    return results;
  }

  async #rotate(via: string, options: RotationOptions): Promise<Result> {
    const { afterMs = 0, before, hidesNames = false, lossIndex, ...assumed } = options;
    await this.#until<void>((resolve) => this.simulation.after(afterMs, resolve));
    let operationCount = 0;
    let kill: (result: "killed") => void;
    const killed = new Promise<"killed">((resolve) => (kill = resolve));
    const cluster: KeyCluster = {
      members: async () => this.core(via).members(),
      missingMembers: async () => this.core(via).missingMembers(),
      query: ({ name, payload, ...parameters }) =>
        this.#until<QueryAnswer[]>((resolve) => {
          const answers: QueryAnswer[] = [];
          const listener = {
            handleAck: (from: string) => answers.push({ kind: "ack", from }),
            handleResponse: (from: string, bytes: Uint8Array) =>
              answers.push({ kind: "response", from, payload: bytes }),
            handleEnd: () => resolve(answers),
          };
          this.call(via, (core, nowMs) => core.query(name, payload, parameters, listener, nowMs));
        }),
      run: async (operation, key) => {
        const index = operationCount++;
        const outcome = await this.#until<KeyOutcome>((resolve) => {
          if (before?.(operation, index) === "kill") return kill("killed");
          this.call(via, ({ keys }, nowMs) =>
            operation === "list"
              ? keys.list({}, nowMs, resolve)
              : keys[operation](key, {}, nowMs, resolve),
          );
        });
        if (index === lossIndex) return this.#withoutLastResponse(outcome);
        const shown = [...outcome.messages].filter(
          ([, text]) => !hidesNames || text !== NO_RESPONSE,
        );
        return { ...outcome, messages: new Map(shown) };
      },
    };
    try {
      return await Promise.race([rotateKey(cluster, assumed), killed]);
    } catch (error) {
      if (error instanceof SerfError && error.code === "rotation-stopped") return error;
      throw error;
    }
  }

  async #withoutLastResponse(outcome: KeyOutcome): Promise<KeyOutcome> {
    await this.#until<void>((resolve) => this.simulation.after(QUERY_TIMEOUT_MS, resolve));
    const responseCount = outcome.responseCount - 1;
    const messages = new Map(this.names.slice(-1).map((name) => [name, NO_RESPONSE]));
    return { ...outcome, responseCount, messages, error: `only ${responseCount} responses` };
  }

  #until<Value>(begin: (resolve: (value: Value) => void) => void): Promise<Value> {
    return new Promise((resolve) =>
      begin((value) => {
        this.#hasProgress = true;
        resolve(value);
      }),
    );
  }
}

export function isSuccess(result: Result | undefined): result is KeyRotation {
  return typeof result === "object" && "key" in result;
}
