/** Selects the part of the catalogue that is needed to list one service. */
import type { TaggedMember } from "@x/services";
import type { CatalogueDriver } from "@x/services/node/internal";

/**
 * Returns the members that host the service, and those that might: missing members, and members
 * whose service documents are missing.
 *
 * @returns `undefined` if the consumer needs all members. That is the case while the catalogue is
 *   incomplete, to suggest another name for an unknown service, and to decide on a fallback to
 *   failed members, which depends on the status and address of every other member.
 */
export function membersAffecting<Member extends TaggedMember>(
  name: string,
  { core, state }: CatalogueDriver<Member>,
): ReadonlySet<string> | undefined {
  const service = core.service(name);
  if (service === undefined || state !== "complete" || core.isBehind || core.leftOut.size > 0)
    return undefined;
  const { usableCount, instances } = service;
  if (usableCount === 0 && instances.some((each) => each.state === "failed")) return undefined;
  return new Set([
    ...instances.map(({ member }) => member.name),
    ...core.missing,
    ...[...core.missingDocuments()].flatMap(({ members }) => [...members]),
  ]);
}
