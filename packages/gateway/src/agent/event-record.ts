/** Converts events to records of a stream. */
import { memberJson, type RpcEvent } from "@x/agent/rpc-client";
import { payloadFields } from "../records/payload-text.ts";
import type { RecordBody } from "../records/record-feed.ts";

/** Creates a record with the fields that `serf monitor -format=json` shows. @param lost - for a loss. */
export function eventRecord(event: RpcEvent, lost: number | null = null): RecordBody {
  if (event.kind === "user-events-lost") {
    return { event: "gap", name: "", fields: { lost, reason: "missed" } };
  }
  if (event.kind === "user" || event.kind === "query") {
    const { kind, name, lamportTime, payload } = event;
    const fields = { name, ltime: String(lamportTime), ...payloadFields(payload) };
    return { event: kind, name, fields };
  }
  return { event: event.kind, name: "", fields: { members: event.members.map(memberJson) } };
}
