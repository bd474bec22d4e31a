/** Finds what a start would refuse or warn of in the services of a configuration. It runs nothing. */
import { instancesFilePath, readInstancesFile } from "./instances-file.ts";
import type { ServicesConfig } from "./own-services.ts";
import { readTagsFile } from "./tags-file.ts";

/** @throws the text for the operator; an `AggregateError` for invalid entries. */
export async function checkServices(config: ServicesConfig): Promise<void> {
  const saved = await readInstancesFile(await instancesFilePath(config));
  if (config.services.length === 0 && saved.registered.length === 0) return;
  // A damaged tags file is no fault of the services, and has a check of its own.
  const file =
    config.tagsFile === "" ? config : await readTagsFile(config.tagsFile).catch(() => undefined);
  const { checkStart } = await import("../services-internal.ts");
  checkStart(config.services, saved, { protocol: config.protocol, tags: () => file?.tags ?? {} });
}

/**
 * @internal For `serf validate`. Invalid entries have no warnings: `checkServices` names them.
 * @returns each with the item of `services` that it is about.
 */
export async function serviceWarnings(
  config: Pick<ServicesConfig, "services">,
): Promise<readonly { readonly entry: unknown; readonly text: string }[]> {
  if (config.services.length === 0) return [];
  const { entryWarnings } = await import("../services-internal.ts");
  return config.services.flatMap((entry) => entryWarnings(entry).map((text) => ({ entry, text })));
}
