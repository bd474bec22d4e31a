/** Tries the start of an agent's services, to find what it would refuse or warn of. It runs nothing. */
import type { AcceptedChange } from "@x/services/internal";
import { readTagsFile } from "../../state/tags-file.ts";
import { newMember, applyOrThrow } from "./member-driver.ts";
import { readStateFiles, type StateFiles, type ServicesConfig, startOf } from "./state-files.ts";

/** @throws the text for the operator; an `AggregateError` for invalid entries. */
export async function checkServices(config: ServicesConfig): Promise<void> {
  await dryRunStart(config);
}

/**
 * @internal For `serf validate`. Invalid entries have no warnings: `checkServices` names them.
 * @returns each with the item of `services` that it is about.
 */
export async function serviceWarnings(
  config: Pick<ServicesConfig, "services">,
): Promise<readonly { readonly entry: unknown; readonly text: string }[]> {
  if (config.services.length === 0) return [];
  const { entryWarnings } = await import("../../services/internal.ts");
  return config.services.flatMap((entry) => entryWarnings(entry).map((text) => ({ entry, text })));
}

/** @internal For `serf validate`: what a start would leave out of the files that the agent has saved. */
export async function savedFileWarnings(config: ServicesConfig): Promise<readonly string[]> {
  // `checkServices` names the faults.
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
  // A damaged tags file is no fault of the services, and has a check of its own.
  const file =
    config.tagsFile === "" ? undefined : await readTagsFile(config.tagsFile).catch(() => undefined);
  const found = await readStateFiles(config, file?.tags ?? {});
  const empty = newMember({ protocol: config.protocol, keeps: found.keeps });
  return { found, ...applyOrThrow(empty, startOf(config, found)) };
}
