/**
 * Preflight checks find the startup errors that parsing the configuration does not reveal:
 * unreadable files, invalid addresses, and settings that a subsystem validates.
 *
 * Both `serf validate` and a reload run all of these checks. A check may read files and resolve
 * host names, but it must not open ports, write files or run scripts.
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

/** A check that validates part of a configuration without side effects. */
export interface PreflightCheck {
  /**
   * The setting that an error from this check is attributed to. If the check throws an `AgentError`
   * with its own `field`, that field takes precedence.
   */
  readonly field?: keyof AgentConfig;
  /**
   * Whether the check covers settings that a reload can change. A reload runs such a check on two
   * configurations:
   *
   * - The new configuration as written, on which all other checks run too.
   * - The configuration that would take effect, in which non-reloadable settings keep their old
   *   values.
   */
  readonly isForReload?: true;
  /**
   * Runs the check. A returned promise is awaited, and the result is ignored.
   *
   * @throws an error with a message for the operator, or an `AggregateError` of such errors.
   */
  readonly run: (config: CompleteAgentConfig) => unknown;
}

/** All preflight checks, in startup order. */
export const preflightChecks: readonly PreflightCheck[] = [
  // Check each address separately, because `openNetwork` stops at the first error.
  { run: ({ bind, interfaceName }) => openNetwork({ ...defaultAgentConfig, bind, interfaceName }) },
  { run: ({ advertise }) => openNetwork({ ...defaultAgentConfig, advertise }) },
  { run: ({ mdnsInterface }) => openNetwork({ ...defaultAgentConfig, mdnsInterface }) },
  { run: checkSetup },
  { run: readAuthKey },
  { run: readServicesToken },
  { isForReload: true, run: checkServices },
  { isForReload: true, run: gatewayCheck(["httpAddress", "consulAddress"], "httpFiles") },
  { field: "httpAddress", isForReload: true, run: gatewayCheck(["httpAddress"], "httpAddress") },
  {
    field: "consulAddress",
    isForReload: true,
    run: gatewayCheck(["consulAddress"], "consulAddress"),
  },
  { field: "dnsAddress", run: gatewayCheck(["dnsAddress"], "dnsAddress") },
  { field: "dnsDomain", run: gatewayCheck(["dnsAddress"], "dnsDomain") },
  { field: "consulDatacenter", run: gatewayCheck(["consulAddress", "dnsAddress"], "datacenter") },
];

/**
 * Returns a function that loads the gateway code and runs one of the gateway's checks. The function
 * does nothing if all of the settings listed in `addresses` are empty.
 */
function gatewayCheck(
  addresses: readonly GatewayField[],
  check: keyof typeof gatewayChecks,
): PreflightCheck["run"] {
  return async (config) => {
    if (addresses.every((address) => config[address] === "")) return;
    await (await loadGateway()).gatewayChecks[check](config);
  };
}

/** Runs the checks and returns all error messages, each saying where the bad value was set. */
export async function runChecks(
  checks: readonly PreflightCheck[],
  { config, origin }: ExaminedConfig,
): Promise<readonly string[]> {
  const messages: string[] = [];
  for (const check of checks) {
    try {
      await check.run(config);
    } catch (error) {
      messages.push(...errorsWithOrigin(error, origin, check.field));
    }
  }
  return messages;
}

/**
 * Converts an error to messages that say where the bad value was set: in which flag, or in which
 * setting of which file.
 *
 * @param error - a single error or an `AggregateError`.
 * @param field - the setting to cite if the error does not specify a setting.
 */
export function errorsWithOrigin(
  error: unknown,
  origin: ExaminedConfig["origin"],
  field?: keyof AgentConfig,
): readonly string[] {
  const errors = (error instanceof AggregateError ? error.errors : [error]) as readonly Error[];
  return errors.map((each) => {
    // An error with an `entry` is about one service definition. Cite the file that contains that
    // definition, because services can be spread over several files.
    if ("entry" in each) return each.message + origin("services", each.entry);
    const setting = (each instanceof AgentError ? each.field : undefined) ?? field;
    return each.message + (setting === undefined ? "" : origin(setting));
  });
}
