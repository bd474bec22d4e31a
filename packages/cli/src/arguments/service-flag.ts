/** Lets `serf check` and `serf register` define a service on the command line. */
import { type FlagSpec, valueFlag } from "@x/agent/flags";

/** The repeatable `-service` flag. */
export const serviceFlag: FlagSpec = valueFlag(
  "list",
  "service",
  "name:port[:/path]",
  "Service to health-check with a TCP connection, or with an HTTP GET if a path is given. May be repeated.",
);
