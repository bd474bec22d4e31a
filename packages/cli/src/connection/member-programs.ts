/** Asks the members what they run, for `serf versions` and `serf keys`. */
import { type AckedQuery, fetchPrograms, type MemberProgram } from "@x/agent/doctor";
import type { RpcAnswer, RpcClient } from "@x/agent/rpc-client";
import { withWaitingNotice } from "../format/waiting-notice.ts";
import type { Terminal } from "../terminal.ts";
import { formatNameList } from "../warnings.ts";

/** Like `fetchPrograms`, but a terminal shows which of the members have yet to respond. */
export function queryPrograms(
  client: RpcClient,
  terminal: Terminal,
  names: readonly string[],
): Promise<ReadonlyMap<string, MemberProgram>> {
  const pending = new Set(names);
  async function* sendQuery(query: AckedQuery): AsyncIterable<RpcAnswer> {
    for await (const reply of client.query(query)) {
      if (reply.kind === "response") pending.delete(reply.from);
      yield reply;
    }
  }
  const subject = (): string => `a response from ${formatNameList([...pending]) || "the agent"}`;
  return withWaitingNotice(terminal, subject, fetchPrograms(sendQuery, names));
}
