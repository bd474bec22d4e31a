/**
 * Sends answers to the asker: directly, through relays, or, if this member asked, without the
 * network.
 *
 * Nobody can make this member send without limit. Three kinds of traffic share the budget
 * `relaysPerSecond`: relayed messages of others, relayed copies of own answers, and answers to
 * askers that are no members.
 *
 * Deviation: the reference relays any bytes to any address, and also relays within relays. Here
 * only answers and direct queries are relayed, and only to known members. The reference also answers any address
 * without limit.
 *
 * Deviation: an answer that is longer than a datagram goes over a stream, which the reference
 * accepts. An answer whose relayed copies would be too long is still sent directly.
 *
 * Source: Serf specification §10.3, §10.4, §3.10; its weaknesses 16 and 21.
 */
import type { Endpoint, Recipient } from "@x/swim";
import { TokenBucket } from "@x/swim/core/internal";
import { WireError } from "@x/swim/wire";
import { addressText, sameAddress } from "@x/swim/wire/internal";
import type { RegistryEntry } from "../members/member-registry.ts";
import type { SerfContext } from "../serf-context.ts";
import type { QueryMessage, QueryResponseMessage, RelayMessage } from "../wire/message.ts";
import { attempt, decodeMessageOf, decodeSerfMessage } from "../wire/message-codec.ts";
import { isDirect } from "./direct-query.ts";
import { pickRandomRelays, relayMessage, type RelayTarget } from "./relays.ts";
import { fitsDatagram, sendToMember, type SendOptions } from "./send-to-member.ts";

/** Handles an answer that is for this member itself. */
export type SelfDelivery = (message: QueryResponseMessage, nowMs: number) => void;

/** The asker of a query, as named in the message. */
export type Requester = RelayTarget;

/** @returns `undefined` if the message contains no valid address for the answer. */
export function requesterOf(message: QueryMessage): Requester | undefined {
  const { address, port, sourceNode } = message;
  if (address === undefined || (address.length !== 4 && address.length !== 16)) return undefined;
  if (port === 0) return undefined;
  return { name: sourceNode, address, endpoint: { address: addressText(address), port } };
}

/** Sends acks and answers, and relays those of others. */
export class ResponseSender {
  readonly #context: SerfContext;
  readonly #deliverToSelf: SelfDelivery;
  readonly #budget: TokenBucket;

  constructor(context: SerfContext, deliverToSelf: SelfDelivery) {
    this.#context = context;
    this.#deliverToSelf = deliverToSelf;
    this.#budget = new TokenBucket(context.options.relaysPerSecond);
  }

  /** @param relayFactor - how many extra copies of the response go through other members. */
  send(asker: Requester, encoded: Uint8Array, relayFactor: number, nowMs: number): void {
    if (this.#isSelf(asker)) {
      // Delayed, so that the caller has the query handle before the first answer arrives.
      this.#context.timers.set(nowMs, (atMs) => {
        this.#deliverToSelf(decodeMessageOf("query-response", encoded), atMs);
      });
      return;
    }
    if (!this.#mayRespond(asker, nowMs)) return this.#reportRejection("rate-limited");
    this.#transmit(recipientOf(asker.name, asker.endpoint), encoded, { nowMs });
    this.relay(asker, encoded, relayFactor, nowMs);
  }

  /**
   * Repeats a lost answer: as a datagram, which is fast, and over a stream, which is reliable. Only
   * members of this implementation ask again, and they accept both.
   *
   * @param ways - `one`: only as the first time, since a connection from each of many members is too much.
   */
  retransmit(
    asker: Requester,
    encoded: Uint8Array,
    nowMs: number,
    ways: "one" | "both" = "both",
  ): void {
    if (this.#isSelf(asker)) return;
    if (!this.#mayRespond(asker, nowMs)) return this.#reportRejection("rate-limited");
    const recipient = recipientOf(asker.name, asker.endpoint);
    if (ways === "one") return this.#transmit(recipient, encoded, { nowMs });
    if (fitsDatagram(this.#context, encoded)) this.#transmit(recipient, encoded, { nowMs });
    this.#transmit(recipient, encoded, { path: "stream", nowMs });
  }

  /** Whether the asker is this member, or one that is alive at that address. Flap damping does not count here. */
  isAlive(asker: Requester): boolean {
    const state = this.#context.swim.member(asker.name)?.state;
    return (
      this.#isSelf(asker) || (this.#isMember(asker) && (state === "alive" || state === "suspect"))
    );
  }

  /** Another member asks this one to relay an answer or a direct query. */
  forwardRelayed(message: RelayMessage, nowMs: number): void {
    // The budget is checked first, so that a flood costs little: finding a target without a name
    // searches the whole table.
    if (!this.#budget.take(nowMs)) return this.#reportRejection("rate-limited");
    const target = this.#relayTarget(message);
    if (target === undefined) return this.#reportRejection("unknown-member");
    if (!mayBeRelayed(message.inner)) return this.#reportRejection("not-an-answer");
    const { zone } = message;
    const { address, port } = target.swimMember.endpoint;
    const endpoint = zone === "" ? { address, port } : { address: `${address}%${zone}`, port };
    this.#transmit({ name: target.name, endpoint }, message.inner.slice(), { nowMs });
  }

  /** Sends copies of an ack or an answer through other members. */
  relay(asker: Requester, inner: Uint8Array, relayFactor: number, nowMs: number): void {
    const { registry, options } = this.#context;
    if (relayFactor === 0 || registry.size < relayFactor + 1) return;
    const relay = relayMessage(asker, inner);
    if (relay.length > options.queryResponseSizeLimit) return this.#reportRejection("too-long");
    for (const responseSender of pickRandomRelays(this.#context, asker.name, relayFactor)) {
      if (!this.#budget.take(nowMs)) return this.#reportRejection("rate-limited");
      this.#transmit(responseSender, relay, { nowMs });
    }
  }

  #transmit(
    recipient: Recipient,
    payload: Uint8Array,
    { nowMs, path = "any" }: { readonly nowMs: number; readonly path?: SendOptions["path"] },
  ): void {
    const failed = (message: string): void => {
      const asker = recipient.endpoint;
      this.#context.report({ kind: "answer-failed", query: "", asker, message });
    };
    sendToMember(this.#context, recipient, payload, { path, nowMs, failed });
  }

  #isSelf(asker: Requester): boolean {
    const { addressBytes, endpoint } = this.#context.swim.localMember;
    return (
      asker.name === this.#context.name &&
      asker.endpoint.port === endpoint.port &&
      sameAddress(asker.address, addressBytes)
    );
  }

  #relayTarget(message: RelayMessage): RegistryEntry | undefined {
    const { address, port, node } = message;
    if (address === undefined || (address.length !== 4 && address.length !== 16)) return undefined;
    const { registry } = this.#context;
    const isMeant = (entry: RegistryEntry): boolean =>
      entry.swimMember.endpoint.port === port &&
      sameAddress(entry.swimMember.addressBytes, address);
    const named = registry.find(node);
    if (named !== undefined) return isMeant(named) ? named : undefined;
    // Members older than 2020 send no name.
    return node === "" ? registry.entries().find(isMeant) : undefined;
  }

  /**
   * If no member has the address in a query, the answer counts against the budget: it may be a
   * victim that an attacker wants to flood.
   */
  #mayRespond(asker: Requester, nowMs: number): boolean {
    return this.#isMember(asker) || this.#budget.take(nowMs);
  }

  #isMember({ name, address, endpoint }: Requester): boolean {
    const known = this.#context.registry.find(name)?.swimMember;
    return known?.endpoint.port === endpoint.port && sameAddress(known.addressBytes, address);
  }

  #reportRejection(reason: "not-an-answer" | "unknown-member" | "rate-limited" | "too-long"): void {
    this.#context.report({ kind: "relay-refused", reason });
  }
}

function recipientOf(name: string, endpoint: Endpoint): Recipient {
  return name === "" ? { endpoint } : { name, endpoint };
}

/** The receiver passes neither on, so a relayed message causes no gossip. */
function mayBeRelayed(bytes: Uint8Array): boolean {
  const message = attempt(() => decodeSerfMessage(bytes));
  if (message instanceof WireError) return false;
  return message.kind === "query-response" || (message.kind === "query" && isDirect(message));
}
