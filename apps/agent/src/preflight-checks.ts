/**
 * What a start would find wrong beyond the values themselves: files, addresses, and settings that
 * only their own part understands.
 *
 * `serf validate` and a reload run all of these checks. A check may read files and resolve names. It
 * opens no port, writes nothing and runs no script.
 */
import {
  type AgentConfig,
  AgentError,
  type CompleteAgentConfig,
  defaultAgentConfig,
} from "@x/agent";
import { checkServices, checkSetup, type ExaminedConfig } from "@x/agent/internal";
import {
  type gatewayChecks,
  type GatewayField,
  loadGateway,
  openNetwork,
  readAuthKey,
  readServicesToken,
} from "@x/gateway/node/internal";

/** One check of a configuration. */
export interface PreflightCheck {
  /** The setting that is named beside a fault, unless the error has a `field` of its own. */
  readonly field?: keyof AgentConfig;
  /** It is about keys that a reload applies, so it must also pass beside the other keys of the running agent. */
  readonly isForReload?: true;
  /**
   * @returns anything, also a promise.
   * @throws the fault, with the text for the operator; an `AggregateError` for several.
   */
  readonly run: (config: CompleteAgentConfig) => unknown;
}

/** In the order of a start. */
export const preflightChecks: readonly PreflightCheck[] = [
  // Each by itself, since the first fault of an address would hide the others.
  { run: ({ bind, interfaceName }) => openNetwork({ ...defaultAgentConfig, bind, interfaceName }) },
  { run: ({ advertise }) => openNetwork({ ...defaultAgentConfig, advertise }) },
  { run: ({ mdnsInterface }) => openNetwork({ ...defaultAgentConfig, mdnsInterface }) },
  { run: checkSetup },
  { run: readAuthKey },
  { run: readServicesToken },
  { isForReload: true, run: checkServices },
  { isForReload: true, run: ofGateway(["httpAddress", "consulAddress"], "httpFiles") },
  { field: "httpAddress", isForReload: true, run: ofGateway(["httpAddress"], "httpAddress") },
  { field: "consulAddress", isForReload: true, run: ofGateway(["consulAddress"], "consulAddress") },
  { field: "dnsAddress", run: ofGateway(["dnsAddress"], "dnsAddress") },
  { field: "dnsDomain", run: ofGateway(["dnsAddress"], "dnsDomain") },
  { field: "consulDatacenter", run: ofGateway(["consulAddress", "dnsAddress"], "datacenter") },
];

/** The gateway is loaded only if it is used. */
function ofGateway(
  addresses: readonly GatewayField[],
  check: keyof typeof gatewayChecks,
): PreflightCheck["run"] {
  return async (config) => {
    if (addresses.every((address) => config[address] === "")) return;
    await (await loadGateway()).gatewayChecks[check](config);
  };
}

/** @returns every fault, each with the flag, or the key and file, of its value. */
export async function runChecks(
  checks: readonly PreflightCheck[],
  { config, origin }: ExaminedConfig,
): Promise<readonly string[]> {
  const faults: string[] = [];
  for (const check of checks) {
    try {
      await check.run(config);
    } catch (error) {
      faults.push(...errorsWithOrigin(error, origin, check.field));
    }
  }
  return faults;
}

/**
 * @param error - one fault, or an `AggregateError` of several.
 * @param field - the setting that is at fault, unless the error knows better.
 * @returns the text of each, with the flag, or the key and file, of its value.
 */
export function errorsWithOrigin(
  error: unknown,
  origin: ExaminedConfig["origin"],
  field?: keyof AgentConfig,
): readonly string[] {
  const errors = (error instanceof AggregateError ? error.errors : [error]) as readonly Error[];
  return errors.map((each) => {
    // Each entry of `services` may come from another file.
    if ("entry" in each) return each.message + origin("services", each.entry);
    const faulty = (each instanceof AgentError ? each.field : undefined) ?? field;
    return each.message + (faulty === undefined ? "" : origin(faulty));
  });
}
