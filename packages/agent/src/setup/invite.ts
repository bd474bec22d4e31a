/** Implements `serf invite`, which builds an invitation from a member's files. */
import { checkLabel, checkReadToken, checkSeeds, formatInvitation } from "./invitation.ts";
import { exists, readMachineConfig, readMachineSecrets } from "./machine-files.ts";
import type { SetupPaths } from "./setup-paths.ts";

/**
 * Returns the invitation to this machine's cluster, as one line. It ignores `encrypt_key`, which a
 * key rotation does not update.
 *
 * @throws an error that lists every missing setting and file.
 */
export function readInvitation({ configDirectory }: SetupPaths): string {
  if (!exists(configDirectory, "directory"))
    throw new Error(`${configDirectory} does not exist. Specify the agent's directory with -dir`);
  const loaded = readMachineConfig(configDirectory);
  const { config, origin } = loaded;
  const { keys, readToken, readTokenOrigin } = readMachineSecrets(loaded);
  if (config.retryJoin.length === 0 || keys === undefined || readToken === undefined) {
    const lack = (path: string, key: string): string =>
      path === "" ? `the setting ${key}` : `the file ${path}`;
    const missing = [
      ...(config.retryJoin.length === 0 ? ["the setting retry_join"] : []),
      ...(keys === undefined ? [lack(config.keyringFile, "keyring_file")] : []),
      ...(readToken === undefined ? [lack(config.httpReadTokenFile, "http_read_token_file")] : []),
    ];
    throw new Error(`the configuration in ${configDirectory} lacks ${missing.join(" and ")}`);
  }
  return formatInvitation({
    seeds: checkSeeds(config.retryJoin, `retry_join in ${configDirectory}`),
    keys,
    readToken: checkReadToken(readToken, `the read token${readTokenOrigin}`),
    label: checkLabel(config.label, `the label${origin("label")}`),
  });
}
