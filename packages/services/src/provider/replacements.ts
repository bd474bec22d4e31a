/** Make before break: finds the check results that a reload needs before it drops an instance. */
import { listedInstances } from "../announcement/instances-from-tags.ts";
import { DOCUMENT_TAG } from "../announcement/state-tags.ts";
import type { Instance } from "../instance/instance.ts";
import { isSameService } from "../instance/service-tags.ts";
import { type CheckStatus, lacksResult } from "./check-status.ts";
import { isSameEndpoint } from "./checked-instance.ts";
import { fieldsOf, type MemberState } from "./member-state.ts";

/**
 * An instance that a change adds while it also removes a usable instance of the same service, for
 * example when a reload changes the port. The added instance's health is not known yet.
 */
interface UncheckedReplacement {
  readonly id: string;
  /** The checks of the instance and of its member that have no result yet. Never empty. */
  readonly checks: readonly CheckStatus[];
}

/** Returns the instances in `after` that take over traffic, but whose health is not known yet. */
export function uncheckedReplacements(
  before: MemberState,
  after: MemberState,
): readonly UncheckedReplacement[] {
  const kept = usableInstances(after);
  const lost = usableInstances(before).filter(
    (old) =>
      !kept.some((each) => isSameEndpoint(old, each) && isSameService(old.service, each.service)),
  );
  const known = fieldsOf(before);
  return after.instances.flatMap(({ definition: { fields }, isPending, ...instance }) => {
    const checks = [...instance.checks, ...instance.memberChecks].filter(lacksResult);
    const isNew = isPending === true || !known.some((old) => isSameEndpoint(old, fields));
    const replaces = isNew && lost.some(({ service }) => isSameService(service, fields.service));
    return replaces && checks.length > 0 ? { id: fields.id, checks } : [];
  });
}

/** Takes a consumer's view, which includes drains and the services that only a tag declares. */
function usableInstances(state: MemberState): readonly Instance[] {
  const { tags, host } = state;
  const member = { name: "", address: host, status: "alive", tags } as const;
  const document = DOCUMENT_TAG in tags ? fieldsOf(state) : [];
  return listedInstances(member, document).filter(({ isUsable }) => isUsable);
}
