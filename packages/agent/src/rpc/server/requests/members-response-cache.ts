/**
 * Caches the encoded `members` response until the membership changes.
 *
 * With 40 members, building and encoding the response dominates the cost of the call.
 */
import { commandCodecs } from "../../commands/command.ts";
import { encodeValue } from "../../codec/rpc-values.ts";
import type { Backend } from "./backend.ts";
import { toWireMember } from "./wire-records.ts";

type MembersSource = Pick<Backend, "memberRevision" | "members">;

/** Caches the encoded body of the `members` response. Callers must not modify the bytes. */
export class MembersResponseCache {
  readonly #source: MembersSource;
  #revision: number | undefined;
  #encoded: Uint8Array = new Uint8Array();

  constructor(source: MembersSource) {
    this.#source = source;
  }

  encoded(): Uint8Array {
    const revision = this.#source.memberRevision;
    if (revision !== this.#revision) {
      const Members = this.#source.members().map(toWireMember);
      this.#encoded = encodeValue(commandCodecs.members.response, { Members });
      this.#revision = revision;
    }
    return this.#encoded;
  }
}
