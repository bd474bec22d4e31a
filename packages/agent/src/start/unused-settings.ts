/** Tells a program of the settings that `Agent.start` has accepted, but that nothing uses. */
import type { CompleteAgentConfig } from "../config/agent-config.ts";
import type { AgentStartOptions } from "./agent-defaults.ts";

type Field = keyof CompleteAgentConfig;

/** The settings that wait for a further call. */
const CALLS = {
  discover: "startDiscovery()",
  startJoin: "startJoin()",
  retryJoin: "startRetryJoin()",
} as const;
type LaterField = keyof typeof CALLS;

/** Only the gateway serves these addresses. */
const NEVER_USED: readonly Field[] = ["httpAddress", "dnsAddress", "consulAddress"];

/** `startRpc` takes its tokens as arguments. */
const TOKENS = {
  authKey: ["rpcAuth", "rpcAuthFile"],
  servicesToken: ["servicesToken", "servicesTokenFile"],
} as const;

/** How long a program has to make those calls. */
const CALL_WAIT_MS = 1_000;

/** The unused settings of one agent. */
export class UnusedSettings {
  readonly #waiting = new Set<LaterField>();
  #isSet: (field: Field) => boolean = () => false;
  #timer: NodeJS.Timeout | undefined;

  /** Warns at once of what no call can start, and later of the calls that have not come. */
  watch(config: CompleteAgentConfig, { log, metrics }: AgentStartOptions): void {
    const isSet = (field: Field): boolean => {
      const value = config[field];
      return Array.isArray(value) ? value.length > 0 : Boolean(value);
    };
    this.#isSet = isSet;
    const unused = [...NEVER_USED];
    if (log === undefined) unused.push("enableSyslog");
    if (metrics === undefined) unused.push("statsdAddress", "statsiteAddress");
    warn(unused.filter(isSet), "");
    for (const field of Object.keys(CALLS) as LaterField[]) {
      if (isSet(field)) this.#waiting.add(field);
    }
    this.#wait();
  }

  /** @param work - the program may wait for this before its next call. */
  noteUsed(field: LaterField, work?: Promise<unknown>): void {
    this.#waiting.delete(field);
    if (work === undefined) return;
    clearTimeout(this.#timer);
    const wait = (): void => this.#wait();
    work.then(wait, wait);
  }

  /** A token of the configuration protects nothing unless the RPC server gets it. */
  noteRpc(tokens: { readonly authKey: string; readonly servicesToken?: string }): void {
    const unused = [
      ...(tokens.authKey ? [] : TOKENS.authKey),
      ...(tokens.servicesToken ? [] : TOKENS.servicesToken),
    ];
    warn(unused.filter(this.#isSet), "pass the token to startRpc(), or ");
  }

  close(): void {
    this.#waiting.clear();
  }

  #wait(): void {
    if (this.#waiting.size === 0) return;
    this.#timer = setTimeout(() => {
      const fields = [...this.#waiting];
      this.#waiting.clear();
      warn(fields, `call ${fields.map((field) => CALLS[field]).join(" and ")}, or `);
    }, CALL_WAIT_MS).unref();
  }
}

function warn(fields: readonly Field[], remedy: string): void {
  if (fields.length === 0) return;
  process.emitWarning(
    `Agent.start ignores ${fields.join(", ")}: ${remedy}start a full node with startNode from @x/gateway/node`,
    { code: "SETTINGS_LEFT_OUT" },
  );
}
