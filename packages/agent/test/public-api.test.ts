/** Widening or narrowing what the package exports is a decision, so it is written down here. */
import * as agent from "@x/agent";
import * as flags from "@x/agent/flags";
import { describe, expect, it } from "vitest";

describe("@x/agent", () => {
  it("exports the agent and its parts", () => {
    expect(Object.keys(agent).sort()).toEqual([
      "Agent",
      "AgentBackend",
      "AgentError",
      "AgentLog",
      "ConfigError",
      "EventFanout",
      "Metrics",
      "NetworkError",
      "agentFlags",
      "checkServices",
      "checkSetup",
      "configChanges",
      "defaultAgentConfig",
      "defaultRpcAddress",
      "errnoText",
      "examineConfig",
      "formatLogJson",
      "isLogLevel",
      "joinHostPort",
      "limitLines",
      "loadConfig",
      "logLevels",
      "openStatsd",
      "openStatsite",
      "openSyslog",
      "readTextFile",
      "reloadedConfig",
      "resolveNetwork",
      "retryJoin",
      "serviceWarnings",
      "startRpcServer",
    ]);
  });

  it("exports the syntax of flags", () => {
    expect(Object.keys(flags).sort()).toEqual([
      "DurationError",
      "FlagError",
      "TagError",
      "agentFlags",
      "didYouMean",
      "eventKinds",
      "exactWords",
      "flagAdvice",
      "flagHelp",
      "goQuote",
      "harmless",
      "hideSecrets",
      "isValidFilter",
      "joinHostPort",
      "jsonText",
      "matchesFilter",
      "namedKinds",
      "parseBooleanText",
      "parseDuration",
      "parseEventFilters",
      "parseFlags",
      "parseIntegerText",
      "parseTag",
      "programVersion",
      "readEncryptWord",
      "readInputFile",
      "readSecret",
      "sortedKeys",
      "unicodeJson",
      "valueFlag",
      "wrapText",
    ]);
  });
});
