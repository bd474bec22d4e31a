/** The flag with which `serf check` and `serf register` name a service without a file. */
import { type FlagSpec, valueFlag } from "@x/agent/flags";

/** `-service`. */
export const serviceFlag: FlagSpec = valueFlag(
  "list",
  "service",
  "name:port[:/path]",
  "Service to health-check with a TCP connection, or with an HTTP GET if a path is given. May be repeated.",
);
