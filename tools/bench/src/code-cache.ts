/** Prepares the V8 code cache with which the measured agents start. */
import { readdirSync } from "node:fs";
import { until } from "@x/test-support";
import { AgentGroup } from "@x/test-support/agent-process";
import type { Program } from "@x/test-support/programs";
import { temporaryFolder } from "./install-package.ts";

/** Returns the environment of a new installation's first start, which has no code cache yet. */
export function firstStartEnvironment(): Record<string, string> {
  return { XDG_CACHE_HOME: temporaryFolder() };
}

/**
 * Lets an agent that joins a cluster write the code cache, for the measurements of later
 * starts. The cache holds only the functions that its writer has called, and is never extended.
 *
 * @param directory - an empty directory. Agents use the cache if it is their `XDG_CACHE_HOME`.
 */
export async function writeCodeCache(program: Program, directory: string): Promise<void> {
  const group = new AgentGroup();
  try {
    const seed = await group.start(program, {
      node: "seed",
      env: { NODE_DISABLE_COMPILE_CACHE: "1" },
    });
    const joiner = await group.start(program, {
      node: "joiner",
      flags: [`-join=${seed.bind}`],
      env: { XDG_CACHE_HOME: directory },
    });
    await joiner.members();
    const files = (): string[] => readdirSync(directory, { recursive: true, encoding: "utf8" });
    await until("the code cache is saved", () => files().some((name) => name.endsWith(".code")));
  } finally {
    await group.close();
  }
}
