/** The cases in which `serf init` creates nothing. Each function throws the cause and the remedy. */
import { dirname } from "node:path";
import type { Invitation } from "./invitation.ts";
import type { MachineState } from "./machine-state.ts";
import type { SeedResponses } from "./ping-seeds.ts";
import type { SetupPaths } from "./setup-paths.ts";

/** The settings which show that the operator has configured a cluster in another way. */
const CLUSTER_FIELDS = ["retryJoin", "startJoin", "discover", "encryptKey", "keyringFile"] as const;

/** Refuses a machine whose cluster was configured without `serf init`. */
export function refuseManualSetup({ hasSettings, origin }: MachineState): void {
  const origins = CLUSTER_FIELDS.map((field) => origin(field)).join("");
  if (hasSettings || origins === "") return;
  throw new Error(
    `this machine was set up by hand${origins}. Keep that configuration, or remove those settings and run this command again`,
  );
}

/** Refuses to found a cluster with a leftover key, which would let in the earlier members. */
export function refuseEarlierKey({ hasSettings, keys, config }: MachineState): void {
  if (hasSettings || keys === undefined) return;
  throw new Error(
    `${config.keyringFile} has the key of an earlier cluster. Use -invitation to join that cluster, or delete the file to create a new one`,
  );
}

/** Refuses an invitation that the machine's files contradict. Either side may be the outdated one. */
export function refuseContradictions(
  machine: MachineState,
  invitation: Invitation,
  { settingsFile }: SetupPaths,
): void {
  const { config, origin, hasSettings, keys, readToken } = machine;
  const inSettings = ` (${settingsFile})`;
  const found: string[] = [];
  const isPrimaryKey = (key: Uint8Array): boolean =>
    Buffer.from(key).equals(invitation.keys[0] ?? new Uint8Array());

  if (config.encryptKey !== "") found.push(`a key outside a keyring${origin("encryptKey")}`);
  else if (config.keyringFile === "") found.push(`no keyring_file${inSettings}`);
  else if (keys?.some(isPrimaryKey) === false) found.push(`another key (${config.keyringFile})`);

  if (hasSettings && invitation.seeds.some((seed) => !config.retryJoin.includes(seed)))
    found.push(`other seeds${origin("retryJoin") || inSettings}`);

  if (config.label !== invitation.label && (hasSettings || config.label !== ""))
    found.push(`another label${origin("label") || inSettings}`);

  if (config.httpReadToken + config.httpReadTokenFile === "")
    found.push(`no http_read_token_file${inSettings}`);
  else if (readToken !== undefined && readToken !== invitation.readToken)
    found.push(`another read token${machine.readTokenOrigin}`);

  if (found.length === 0) return;
  throw new Error(
    `this machine has ${found.join(" and ")}. If the machine is right, get a current invitation with \`serf invite\` on a member. Otherwise, edit or delete the file, and run this command again`,
  );
}

/** Refuses to let the settings, which may be another user's, choose where root creates a file. */
export function refuseFilesElsewhere({ missing }: MachineState, paths: SetupPaths): void {
  const directories = [...new Set([paths.configDirectory, paths.stateDirectory])];
  const file = missing.find(({ path }) => !directories.includes(dirname(path)));
  if (file === undefined) return;
  throw new Error(
    `the settings name the missing file ${file.path}, which is not directly in ${directories.join(" or ")}. Create it yourself, or change the setting`,
  );
}

/** Refuses a key that a seed rejects and no seed accepts. */
export function refuseRejectedKey(
  { accepting, rejecting }: SeedResponses,
  { isNewCluster }: { readonly isNewCluster: boolean },
): void {
  if (accepting.length > 0 || rejecting.length === 0) return;
  const seeds = rejecting.join(", ");
  throw new Error(
    isNewCluster
      ? `something already runs at ${seeds}. To join that cluster, use -invitation with the output of \`serf invite\`. Otherwise, stop it or choose other seeds`
      : `the invitation's key was rejected by ${seeds}, so the invitation is probably outdated. Get a current one with \`serf invite\` on a member`,
  );
}
