/** Asks the members what they run, for `serf versions` and `serf keys`. */
import { type AckedQuery, fetchPrograms, type MemberProgram } from "@x/agent/doctor";
import type { RpcAnswer, RpcClient } from "@x/agent/rpc-client";
import { withWaitingNotice } from "../format/waiting-notice.ts";
import type { Terminal } from "../terminal.ts";
import { formatNameList } from "../warnings.ts";

/** Like `fetchPrograms`, but a terminal shows which of the members have yet to respond. */
export function askForPrograms(
  client: RpcClient,
  terminal: Terminal,
  names: readonly string[],
): Promise<ReadonlyMap<string, MemberProgram>> {
  const pending = new Set(names);
  async function* ask(query: AckedQuery): AsyncIterable<RpcAnswer> {
    for await (const answer of client.query(query)) {
      if (answer.kind === "response") pending.delete(answer.from);
      yield answer;
    }
  }
  const subject = (): string => `a response from ${formatNameList([...pending]) || "the agent"}`;
  return withWaitingNotice(terminal, subject, fetchPrograms(ask, names));
}
