/**
 * Finds what `Agent.start` and `startRpc` would refuse, without starting anything.
 *
 * A start stops at its first fault. Here each setting is tried by itself, with the code of a start,
 * so that all faults are found at once.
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

/** Each is skipped if its setting is an empty text. */
const CHECKS: readonly (readonly [keyof AgentConfig, Check])[] = [
  [
    "nodeName",
    (config) => member({ name: config.nodeName, validateNames: config.validateNodeNames }),
  ],
  ["protocol", ({ protocol }) => member({ protocolVersion: protocol })],
  // A negative limit is a fault of the configuration itself.
  [
    "userEventSizeLimit",
    (config) => member({ userEventSizeLimit: Math.max(0, config.userEventSizeLimit) }),
  ],
  ["label", ({ label }) => member({}, label)],
  ["tags", ({ tags }) => member({ tags })],
  // A start shortens drains that do not fit.
  [
    "tagsFile",
    async (config) =>
      member({ tags: tagsWhere(await readTags(config, quiet), (tag) => !isDrainTag(tag)) }),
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
 * Reads the agent's files, and changes none.
 *
 * @throws {AggregateError} with an `AgentError` for each fault.
 */
export async function checkSetup(given: AgentConfig): Promise<void> {
  const config = completeConfig(given);
  const faults: AgentError[] = [];
  for (const [field, check] of CHECKS) {
    try {
      if (config[field] !== "") await check(config);
    } catch (error) {
      faults.push(
        new AgentError("setup-failed", (error as Error).message, { cause: error, field }),
      );
    }
  }
  if (faults.length > 0) throw new AggregateError(faults, "the agent would not start");
}

/** Checks some options of a member, beside others that are valid. */
function member(options: Partial<Omit<SerfOptionsInput, "swim">>, label = ""): void {
  const advertiseEndpoint = { address: "127.0.0.1", port: 7946 };
  resolveSerfOptions({ name: "valid", ...options, swim: { advertiseEndpoint, label } });
}

function checkKey(text: string): void {
  try {
    Keyring.create([], decodeBase64(text));
  } catch (error) {
    // That is a fault of the configuration itself.
    if (error instanceof Base64Error) return;
    const message = "key size must be 16, 24 or 32 bytes. 'serf keygen' generates a valid key";
    throw new Error(`Invalid encryption key: ${message}`, { cause: error });
  }
}

async function checkWritable(path: string): Promise<void> {
  const fault = await writeAccessError(path);
  if (fault !== undefined) throw new Error(`Cannot write ${path}: ${fault.text}`);
}

async function checkRpcAddress(address: string): Promise<void> {
  const unix = parseUnixAddress(address);
  if (unix === undefined) parsePort(splitHostPort(address).port);
  // On Windows it is a named pipe, which needs no folder.
  else if (process.platform !== "win32") await checkWritable(unix.path);
}
