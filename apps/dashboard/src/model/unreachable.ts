/** Applies the CLI's warning about unreachable members to the dashboard's model. */
import { describeUnreachable } from "@x/services/internal";
import type { ClusterModel } from "./cluster-model.ts";
import type { Condition } from "./member-view.ts";

/** Describes the members that the agent cannot reach, as the CLI does. */
export function unreachableOf({
  memberList,
  status,
}: Pick<ClusterModel, "memberList" | "status">): string | undefined {
  const namesOf = (wanted: Condition): readonly string[] =>
    memberList.filter(({ condition }) => condition === wanted).map(({ name }) => name);
  return describeUnreachable({
    suspected: namesOf("suspect"),
    failed: namesOf("failed"),
    missing: namesOf("missing"),
    hasReachedNoPeer: status.hasReachedNoPeer === true,
  });
}
