import type { Member } from "@x/serf";
import { describe, expect, it } from "vitest";
import { commandCodecs } from "../../../../src/rpc/commands/command.ts";
import { decodeValue } from "../../../../src/rpc/codec/rpc-values.ts";
import { MembersResponseCache } from "../../../../src/rpc/server/requests/members-response-cache.ts";
import { member } from "../../../support/members.ts";

function names(body: Uint8Array): string[] {
  return decodeValue(commandCodecs.members.response, body).Members.map(({ Name }) => Name);
}

describe("MembersResponseCache", () => {
  it("re-encodes only after a membership change", () => {
    let readCount = 0;
    let memberList: readonly Member[] = [member({ name: "a" })];
    const source = {
      memberRevision: 1,
      members: () => {
        readCount += 1;
        return memberList;
      },
    };
    const body = new MembersResponseCache(source);

    const first = body.encoded();
    const second = body.encoded();
    memberList = [member({ name: "a" }), member({ name: "b" })];
    source.memberRevision = 2;
    const third = body.encoded();

    expect(second).toBe(first);
    expect(readCount).toBe(2);
    expect([names(first), names(third)]).toEqual([["a"], ["a", "b"]]);
  });
});
