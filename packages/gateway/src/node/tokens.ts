/** Reads and validates the RPC and services tokens, which are fixed at startup. */
import type { CompleteAgentConfig } from "@x/agent";
import { errnoText, readTextFile } from "@x/serf/node/internal";
import type { DecodedText } from "@x/swim/internal";
import { SettingError } from "./start-parts.ts";

/**
 * Returns the RPC token from `rpc_auth` or `rpc_auth_file`, or an empty string if neither is set.
 *
 * @throws {SettingError} if the file is empty or cannot be read.
 */
export function readAuthKey(config: CompleteAgentConfig): string {
  return config.rpcAuth || readTokenFile(config, "rpcAuthFile");
}

/**
 * Returns the token from `services_token` or `services_token_file`, or an empty string if neither
 * is set.
 *
 * @throws {SettingError} if the token is unreadable or malformed, if it equals the RPC token, or if
 *   there is no RPC token.
 */
export function readServicesToken(config: CompleteAgentConfig): string {
  const token = config.servicesToken || readTokenFile(config, "servicesTokenFile");
  const problem = token === "" ? undefined : servicesTokenError(token, config);
  if (problem === undefined) return token;
  const field = config.servicesToken === "" ? "servicesTokenFile" : "servicesToken";
  throw new SettingError(`The services token ${problem}`, field);
}

/**
 * Reads the token files again, and returns the names of the settings whose file no longer yields
 * the token that is in use.
 */
export function changedTokenFiles(
  config: CompleteAgentConfig,
  used: { readonly authKey: string; readonly servicesToken: string },
): string[] {
  const isChanged = (field: TokenFile, token: string): boolean =>
    tokenOrError(config, field) !== token;
  return [
    config.rpcAuth === "" && isChanged("rpcAuthFile", used.authKey) && "rpc_auth_file",
    config.servicesToken === "" &&
      isChanged("servicesTokenFile", used.servicesToken) &&
      "services_token_file",
  ].filter((key) => key !== false);
}

type TokenFile = "rpcAuthFile" | "servicesTokenFile";

function servicesTokenError(token: string, config: CompleteAgentConfig): string | undefined {
  // Do not throw here if the RPC token file is unreadable, because `readAuthKey` reports that.
  const authKey = config.rpcAuth || tokenOrError(config, "rpcAuthFile");
  if (authKey === "") {
    return "requires an RPC token, without which every client has full access: set rpc_auth_file";
  }
  if (authKey === token) return "must differ from the RPC token, which grants full access";
  // The token must be valid in an HTTP header.
  const isOneLine = token === token.trim() && !/\p{Cc}/u.test(token);
  return isOneLine ? undefined : "must be one line, without leading or trailing whitespace";
}

function tokenOrError(config: CompleteAgentConfig, field: TokenFile): string | SettingError {
  try {
    return readTokenFile(config, field);
  } catch (error) {
    if (!(error instanceof SettingError)) throw error;
    return error;
  }
}

function readTokenFile(config: CompleteAgentConfig, field: TokenFile): string {
  const path = config[field];
  if (path === "") return "";
  let file: DecodedText;
  try {
    file = readTextFile(path);
  } catch (error) {
    throw new SettingError(`Error reading '${path}': open ${path}: ${errnoText(error)}`, field);
  }
  if (file.invalidLine !== undefined) {
    const text = `Error reading '${path}': line ${file.invalidLine} is not UTF-8 text`;
    throw new SettingError(text, field);
  }
  const token = file.text.trim();
  // Reject an empty file, because an empty token would disable authentication.
  if (token === "")
    throw new SettingError(`Error reading '${path}': the file contains no token`, field);
  return token;
}
