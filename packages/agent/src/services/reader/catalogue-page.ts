/** A part of an agent's catalogue, as the RPC command `catalogue` and the agent's file carry it. */
import type { Memories } from "@x/services/internal";
import type { AgentKnowledge } from "../../readiness.ts";
import type { RpcMember } from "../../rpc/client/client-records.ts";
import type { LoggedChanges } from "./change-log.ts";
import type { ListVerdict } from "./list-state-conversion.ts";

/** What has changed since a cursor. */
export interface CataloguePage extends Omit<LoggedChanges, "names"> {
  readonly self: string;
  readonly memories: Memories<RpcMember>;
  readonly removed: readonly string[];
  readonly suspects: readonly string[];
  /** The agent's `reconnect_timeout`. */
  readonly absentMs: number;
  readonly knowledge: AgentKnowledge;
  readonly verdict: ListVerdict;
}

/** Completes memories that have come through `membersJson`. */
export function withAddressBytes({ members, documents }: Memories<RpcMember>): Memories<RpcMember> {
  const revived = (member: RpcMember): RpcMember => {
    // A tag may have the name of a property of every object.
    return {
      ...member,
      tags: { ...member.tags },
      addressBytes: Uint8Array.from(member.addressBytes),
    };
  };
  return {
    documents,
    members: members.map(({ member, previous, ...rest }) => {
      return {
        ...rest,
        member: revived(member),
        previous: previous && { ...previous, member: revived(previous.member) },
      };
    }),
  };
}
