import { type FlagSpec, valueFlag } from "@x/agent/flags";

/** The `-consul-datacenter` flag, for commands that serve Consul clients. */
export const datacenterFlag: FlagSpec = valueFlag(
  "text",
  "consul-datacenter",
  "name",
  "Datacenter name to report to Consul clients.",
  { shownDefault: "dc1" },
);
