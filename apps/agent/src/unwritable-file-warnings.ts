/**
 * Notices files that this account cannot write, and says where it can.
 *
 * This is usual after a move from a service that ran as root. A keyring or a tags file is written
 * only at its next change, which may be months after the start.
 */
import { accessSync, constants, existsSync } from "node:fs";
import { dirname } from "node:path";
import type { AgentConfig } from "@x/agent";
import { errnoText } from "@x/agent/internal";

/** systemd names the folders that it has made for a service. Source: systemd.exec(5). */
const SYSTEMD_DIRECTORY_VARIABLES = {
  file: "STATE_DIRECTORY",
  socket: "RUNTIME_DIRECTORY",
} as const;

/** @returns a sentence that follows an error about a path that cannot be written. */
export function writablePathAdvice(
  kind: "file" | "socket",
  environment: NodeJS.ProcessEnv,
): string {
  const [folder = ""] = (environment[SYSTEMD_DIRECTORY_VARIABLES[kind]] ?? "").split(":");
  if (folder === "") return ". Use a path that is writable by the agent's user";
  return kind === "file"
    ? `. Move the file to ${folder} and make the service's user its owner`
    : `. This service can use unix:${folder}/serf.sock instead`;
}

/** @returns a warning for each file whose next change would fail. */
export function unwritableFileWarnings(
  { keyringFile, tagsFile }: Pick<AgentConfig, "keyringFile" | "tagsFile">,
  environment: NodeJS.ProcessEnv,
): readonly string[] {
  const files = [
    { path: keyringFile, what: "keyring file", change: "keys" },
    { path: tagsFile, what: "tags file", change: "tags" },
  ];
  return files.flatMap(({ path, what, change }) => {
    if (path === "") return [];
    try {
      accessSync(existsSync(path) ? path : dirname(path), constants.W_OK);
      return [];
    } catch (error) {
      const fault = `The ${what} ${path} cannot be written (${errnoText(error)})`;
      return `${fault}, so the next change of ${change} will fail${writablePathAdvice("file", environment)}`;
    }
  });
}
