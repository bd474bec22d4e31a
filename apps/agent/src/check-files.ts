/** Finds out, for the doctor, whether a running agent's files would let it start again. */
import { access } from "node:fs/promises";
import type { AgentConfig } from "@x/agent";
import { Diagnostics, type NodeTokens, prepareTokens, readTags } from "@x/agent/internal";
import { prepareGateway } from "@x/gateway/node/internal";
import {
  type CommandLine,
  isInconclusive,
  readUnlessPipe,
  refusePipe,
  rereadConfig,
} from "./reread-config.ts";

/** The settings and tokens with which the agent would start. */
interface ValidFiles {
  readonly config: AgentConfig;
  readonly tokens: NodeTokens;
  readonly readToken: string | undefined;
  /** Whether the encryption key or the certificate was skipped, because it cannot be read again. */
  readonly isPartial: boolean;
}

const TOKEN_FILES = ["rpcAuthFile", "servicesTokenFile", "httpReadTokenFile"] as const;

/**
 * Reads the configuration, key, token, certificate and tags files, one at a time. The keyring is
 * left out, because the doctor checks that of every member.
 *
 * @returns `invalid` if any file is, and otherwise `unknown` if a file cannot be read again.
 */
export async function checkFiles(
  commandLine: CommandLine,
  hostName: string,
): Promise<ValidFiles | "invalid" | "unknown"> {
  const read = await rereadConfig(commandLine, () => hostName, readUnlessPipe);
  const { config, errors, fileErrors, keyError } = read;
  if (keyError !== undefined && !isInconclusive(keyError)) return "invalid";
  // Without one of the files, the remaining settings can seem to be wrong.
  if (fileErrors.length > 0) return verdictOf(fileErrors);
  if (errors.length > 0) return "invalid";

  const diagnostics = new Diagnostics("start");
  const verdict = () => verdictOf(diagnostics.errors.map(({ cause }) => cause));
  await diagnostics.check("invalid", "tagsFile", () => readTags(config, () => {}));
  for (const field of TOKEN_FILES)
    await diagnostics.check("invalid", field, () => refusePipe(config[field]));
  if (diagnostics.errors.length > 0) return verdict();
  const tokens = await prepareTokens(config, diagnostics);
  // The comparison needs no certificate, so a deleted one must not hide a changed setting.
  const skipsTls = (await isGone(config.httpCertFile)) || (await isGone(config.httpKeyFile));
  const checked = skipsTls ? { ...config, httpCertFile: "", httpKeyFile: "" } : config;
  const { readToken } = await prepareGateway(checked, tokens, diagnostics);
  if (diagnostics.errors.length > 0) return verdict();
  return { config, tokens, readToken, isPartial: skipsTls || keyError !== undefined };
}

/** Whether a configured file is a pipe, or has been deleted. */
async function isGone(path: string): Promise<boolean> {
  if (path === "") return false;
  return refusePipe(path)
    .then(() => access(path))
    .then(() => false, isInconclusive);
}

function verdictOf(errors: readonly unknown[]): "invalid" | "unknown" {
  return errors.every(isInconclusive) ? "unknown" : "invalid";
}
