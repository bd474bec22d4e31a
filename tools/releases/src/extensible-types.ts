/** The types that may grow in a way that others may not. */

/**
 * Reports, error codes, the doctor's findings, measured quantities, and events that a client gets only
 * if it asks for them by name get new kinds. None of their kinds may go.
 */
export function isOpenUnion(name: string): boolean {
  return /(Report|Code|Quantity|^FindingKind|^RpcMemberEventKind)$/.test(name);
}

/**
 * Our packages read these, and programs at most write them, so a field may accept more than it did.
 * Only the RPC client gets an `RpcSession`, whose type grows with every command.
 */
export function isOnlyWritten(name: string): boolean {
  return /(Options|Input|Parameters|Filter|Config|^RpcQuery|^RpcSession|^LocalAgentParts|^MemberChange)$/.test(
    name,
  );
}

/** Only our packages make values of these types, so they may get fields that are always there. */
const ONLY_READ: Readonly<Record<string, readonly string[]>> = {
  "@x/agent/services": ["FollowedServices", "InstanceJson", "ServiceJson"],
  "@x/serf/services/node": ["FollowedServices"],
  "@x/services": ["MemberState"],
  "@x/agent": ["LoadedConfig"],
  "@x/serf/testing": ["SerfTestNetwork"],
};

/** See {@link ONLY_READ}. */
export function isOnlyRead(entry: string, name: string): boolean {
  return ONLY_READ[entry]?.includes(name) ?? false;
}
