/** Validates an agent's services with a dry run of startup. No health checks are executed. */
import type { AcceptedChange } from "@x/services/internal";
import { readTagsFile } from "../../state/tags-file.ts";
import { newMember, applyOrThrow } from "./member-driver.ts";
import { readStateFiles, type StateFiles, type ServicesConfig, startOf } from "./state-files.ts";

/**
 * Validates the configured services and their state files.
 *
 * @throws an error for the operator, which is an `AggregateError` if entries are invalid.
 */
export async function checkServices(config: ServicesConfig): Promise<void> {
  await dryRunStart(config);
}

/**
 * Returns the warnings for `serf validate`, each with the `services` entry that caused it. Invalid
 * entries are skipped, because `checkServices` reports them.
 *
 * @internal
 */
export async function serviceWarnings(
  config: Pick<ServicesConfig, "services">,
): Promise<readonly { readonly entry: unknown; readonly text: string }[]> {
  if (config.services.length === 0) return [];
  const { entryWarnings } = await import("../../services/internal.ts");
  return config.services.flatMap((entry) => entryWarnings(entry).map((text) => ({ entry, text })));
}

/** Lists the persisted state that startup would discard, for `serf validate`. @internal */
export async function savedFileWarnings(config: ServicesConfig): Promise<readonly string[]> {
  // Ignore errors, because `checkServices` reports them.
  const start = await dryRunStart(config).catch(() => undefined);
  if (start === undefined) return [];
  const { found, notes, warnings } = start;
  const skipped = notes.flatMap(({ level, text }) => (level === "ERR" ? text : []));
  return [
    ...found.damaged.map(
      ({ path, fault }) => `${path} is corrupt (${fault}): the agent will move it aside at startup`,
    ),
    ...found.warnings,
    ...[...skipped, ...warnings].map((text) => `At startup: ${text}`),
  ];
}

async function dryRunStart(
  config: ServicesConfig,
): Promise<AcceptedChange & { readonly found: StateFiles }> {
  // Ignore a damaged tags file, which is validated separately.
  const file =
    config.tagsFile === "" ? undefined : await readTagsFile(config.tagsFile).catch(() => undefined);
  const found = await readStateFiles(config, file?.tags ?? {});
  const empty = newMember({ protocol: config.protocol, keeps: found.keeps });
  return { found, ...applyOrThrow(empty, startOf(config, found)) };
}
