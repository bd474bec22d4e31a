/**
 * Dry run of `Agent.start` and `startRpc`: finds their errors without starting anything.
 *
 * A real startup stops at the first error. This file runs the same validation code on each setting
 * separately, so that it can report all errors together.
 */
import { resolveSerfOptions, type SerfOptionsInput } from "@x/serf";
import { Base64Error, decodeBase64 } from "@x/serf/internal";
import { isDrainTag, tagsWhere } from "@x/services/internal";
import { Keyring } from "@x/swim";
import { AgentError } from "../agent-error.ts";
import { readKeyring, readTags } from "./load-tags-and-keys.ts";
import type { AgentConfig, CompleteAgentConfig } from "../config/agent-config.ts";
import { completeConfig } from "../config/complete-config.ts";
import { parsePort, splitHostPort } from "../formats/host-port.ts";
import { parseUnixAddress } from "../rpc/unix-address.ts";
import { writeAccessError } from "../config/write-access.ts";
import { daemonAddress } from "../telemetry/statsd.ts";

type Check = (config: CompleteAgentConfig) => unknown;

const quiet = (): void => {};

/** The check for each setting. A setting whose value is an empty string is not checked. */
const CHECKS: readonly (readonly [keyof AgentConfig, Check])[] = [
  [
    "nodeName",
    (config) =>
      checkMemberOptions({ name: config.nodeName, validateNames: config.validateNodeNames }),
  ],
  ["protocol", ({ protocol }) => checkMemberOptions({ protocolVersion: protocol })],
  // `findConfigErrors` already reports a negative limit. Clamp it to 0 to avoid a duplicate error.
  [
    "userEventSizeLimit",
    (config) => checkMemberOptions({ userEventSizeLimit: Math.max(0, config.userEventSizeLimit) }),
  ],
  ["label", ({ label }) => checkMemberOptions({}, label)],
  ["tags", ({ tags }) => checkMemberOptions({ tags })],
  // Check the tags without the drain tags. Drain tags cannot make startup fail, because the agent
  // shortens them if they exceed the size limit.
  [
    "tagsFile",
    async (config) =>
      checkMemberOptions({
        tags: tagsWhere(await readTags(config, quiet), (tag) => !isDrainTag(tag)),
      }),
  ],
  ["tagsFile", ({ tagsFile }) => checkWritable(tagsFile)],
  ["encryptKey", ({ encryptKey }) => checkKey(encryptKey)],
  ["keyringFile", (config) => readKeyring(config, quiet)],
  ["snapshotPath", ({ snapshotPath }) => checkWritable(snapshotPath)],
  ["rpcAddress", (config) => config.disableRpc || checkRpcAddress(config.rpcAddress)],
  ["statsdAddress", ({ statsdAddress }) => daemonAddress(statsdAddress)],
  ["statsiteAddress", ({ statsiteAddress }) => daemonAddress(statsiteAddress)],
];

/**
 * Validates the agent's settings and files without modifying anything.
 *
 * @throws {AggregateError} with an `AgentError` for each problem.
 */
export async function checkSetup(given: AgentConfig): Promise<void> {
  const config = completeConfig(given);
  const errors: AgentError[] = [];
  for (const [field, check] of CHECKS) {
    try {
      if (config[field] !== "") await check(config);
    } catch (error) {
      errors.push(
        new AgentError("setup-failed", (error as Error).message, { cause: error, field }),
      );
    }
  }
  if (errors.length > 0) throw new AggregateError(errors, "the agent would not start");
}

/** Validates the given member options, using valid placeholders for the other options. */
function checkMemberOptions(options: Partial<Omit<SerfOptionsInput, "swim">>, label = ""): void {
  const advertiseEndpoint = { address: "127.0.0.1", port: 7946 };
  resolveSerfOptions({ name: "valid", ...options, swim: { advertiseEndpoint, label } });
}

function checkKey(text: string): void {
  try {
    Keyring.create([], decodeBase64(text));
  } catch (error) {
    // Configuration validation already reports invalid base64.
    if (error instanceof Base64Error) return;
    const message = "key size must be 16, 24 or 32 bytes. 'serf keygen' generates a valid key";
    throw new Error(`Invalid encryption key: ${message}`, { cause: error });
  }
}

async function checkWritable(path: string): Promise<void> {
  const accessError = await writeAccessError(path);
  if (accessError !== undefined) throw new Error(`Cannot write ${path}: ${accessError.text}`);
}

async function checkRpcAddress(address: string): Promise<void> {
  const unix = parseUnixAddress(address);
  if (unix === undefined) parsePort(splitHostPort(address).port);
  // Windows uses a named pipe, which needs no writable directory.
  else if (process.platform !== "win32") await checkWritable(unix.path);
}
