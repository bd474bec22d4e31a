/** The directories of the system's agent, as the Debian package and `serf init` lay them out. */

/** Holds the settings and tokens. Root owns it. */
export const SYSTEM_CONFIG_DIRECTORY = "/etc/serf";

/** Holds the keyring and the snapshot. The agent's user owns it. */
export const SYSTEM_STATE_DIRECTORY = "/var/lib/serf";

/** The name of the RPC token's file in the configuration directory. */
export const TOKEN_FILE_NAME = "token";
