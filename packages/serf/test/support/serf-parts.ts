/**
 * A unit test harness that wires up the internal components of one Serf member. SWIM is replaced by
 * `ScriptedSwim`, and the test controls the clock.
 */
import type { Member as SwimMember, Swim } from "@x/swim";
import { ResponseSender } from "../../src/queries/response-sender.ts";
import { DeliveryPipeline } from "../../src/events/delivery-pipeline.ts";
import { IntentBuffer } from "../../src/members/intent-buffer.ts";
import { InternalQueries } from "../../src/internal-query.ts";
import { KeyResponder } from "../../src/keys/key-responder.ts";
import { Membership } from "../../src/members/membership.ts";
import { MessageDispatcher } from "../../src/inbound/message-dispatcher.ts";
import { PushPullState } from "../../src/inbound/push-pull-state.ts";
import { QueryResponder } from "../../src/queries/query-responder.ts";
import { Queries } from "../../src/queries/query-sender.ts";
import {
  SerfContext,
  type SerfEnvironment,
  type SnapshotRecorder,
} from "../../src/serf-context.ts";
import type { SerfEvent } from "../../src/serf-event.ts";
import { resolveSerfOptions, type SerfOptionsInput } from "../../src/serf-options.ts";
import type { SerfReport } from "../../src/serf-report.ts";
import { UserEvents } from "../../src/events/user-event.ts";
import type { SerfMessage, UserEventMessage } from "../../src/wire/message.ts";
import { decodeSerfMessage, encodeSerfMessage } from "../../src/wire/message-codec.ts";
import { NO_DISK } from "./memory-snapshot.ts";
import { ScriptedSwim, swimMember } from "./scripted-swim.ts";

export interface SerfPartsSetup {
  readonly options?: Partial<SerfOptionsInput>;
  /**
   * Overrides for the member's environment. `snapshot` needs only the methods whose calls the test
   * observes.
   */
  readonly environment?: Partial<Omit<SerfEnvironment, "snapshot">> & {
    readonly snapshot?: Partial<SnapshotRecorder>;
  };
}

/** Creates a deterministic random source (a linear congruential generator). */
export function seededRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

export class SerfParts {
  readonly swim: ScriptedSwim;
  readonly context: SerfContext;
  readonly intents: IntentBuffer;
  readonly pipeline: DeliveryPipeline;
  readonly membership: Membership;
  readonly userEvents: UserEvents;
  readonly queries: Queries;
  readonly responseSender: ResponseSender;
  readonly responder: QueryResponder;
  readonly dispatcher: MessageDispatcher;
  readonly pushPull: PushPullState;
  readonly erased: string[] = [];
  readonly events: SerfEvent[] = [];
  readonly reports: SerfReport[] = [];

  constructor({ options = {}, environment = {} }: SerfPartsSetup = {}) {
    const resolved = resolveSerfOptions({
      name: "self",
      swim: { advertiseEndpoint: { address: "10.0.0.1", port: 7_946 } },
      ...options,
    });
    this.swim = new ScriptedSwim(resolved);
    this.context = new SerfContext(
      resolved,
      { random: seededRandom(1), fillRandom: () => undefined, ...environment },
      this.swim as unknown as Swim,
      environment.snapshot && { ...NO_DISK, ...environment.snapshot },
    );
    for (const clock of Object.values(this.context.clocks)) clock.increment();
    this.pipeline = new DeliveryPipeline(this.context);
    this.intents = new IntentBuffer(resolved.intentNameLimit);
    this.membership = new Membership(this.context, {
      intents: this.intents,
      pipeline: this.pipeline,
      unknownLeft() {},
      erased: (name) => this.erased.push(name),
    });
    this.userEvents = new UserEvents(this.context, this.pipeline);
    this.queries = new Queries(this.context, (message, encoded, nowMs) =>
      this.responder.handle(message, encoded, nowMs),
    );
    this.responseSender = new ResponseSender(this.context, (message, nowMs) =>
      this.queries.handleResponse(message, nowMs),
    );
    const internal = new InternalQueries(
      this.context,
      this.pipeline,
      new KeyResponder(this.context),
    );
    this.responder = new QueryResponder(this.context, this.responseSender, (query, nowMs) =>
      internal.receive(query, nowMs),
    );
    this.dispatcher = new MessageDispatcher(this.context, this);
    this.pushPull = new PushPullState(this.context, this.membership, this.userEvents);
    this.joined("self");
    this.settle();
    this.events.length = 0;
    this.reports.length = 0;
  }

  get nowMs(): number {
    return this.context.nowMs;
  }

  /**
   * Moves the events and reports that the member has emitted so far into `events` and `reports`.
   */
  settle(): this {
    for (const directive of this.context.outbox.take()) {
      if (directive.kind === "emit") this.events.push(directive.event);
      if (directive.kind === "report") this.reports.push(directive.report as SerfReport);
    }
    return this;
  }

  /** Advances the clock and runs the timers that become due. */
  advance(byMs: number): this {
    const endMs = this.context.nowMs + byMs;
    for (let calls = 0; calls < 10_000; calls += 1) {
      const dueMs = Math.min(this.context.timers.nextDueMs, this.pipeline.nextDeadlineMs());
      if (dueMs > endMs) break;
      this.context.nowMs = Math.max(this.context.nowMs, dueMs);
      this.context.timers.runDue(this.context.nowMs);
      this.pipeline.handleTimeout(this.context.nowMs);
    }
    this.context.nowMs = endMs;
    return this.settle();
  }

  joined(name: string, overrides: Partial<SwimMember> = {}): this {
    const isSelf = name === this.context.name;
    const member = isSelf ? this.swim.localMember : swimMember(name, overrides);
    this.swim.memberStates.set(name, "alive");
    this.swim.memberCount = this.swim.memberStates.size;
    this.membership.handleSwimEvent({ kind: "member-joined", member }, this.nowMs);
    return this.settle();
  }

  departed(name: string, state: "dead" | "left" = "dead"): this {
    this.swim.memberStates.set(name, state);
    const member = swimMember(name, { state });
    this.membership.handleSwimEvent({ kind: "member-left", member }, this.nowMs);
    return this.settle();
  }

  /** Handles a message as if it had arrived from the network. */
  receive(message: SerfMessage): this {
    this.dispatcher.handle(encodeSerfMessage(message), this.nowMs);
    return this.settle();
  }

  /** Merges a push/pull state in HashiCorp Serf's format that contains only the given events. */
  mergeEvents(events: readonly UserEventMessage[]): this {
    const state = encodeSerfMessage({
      kind: "push-pull",
      lamportTime: 0n,
      statusTimes: undefined,
      leftMembers: undefined,
      eventLamportTime: 0n,
      events: events.map(({ lamportTime, name, payload }) => ({
        lamportTime,
        events: [{ name, payload }],
      })),
      queryLamportTime: 0n,
    });
    this.pushPull.merge(state, false, this.nowMs);
    return this.settle();
  }

  leaveIntent(node: string, lamportTime: bigint, prune: boolean = false): this {
    return this.receive({ kind: "leave", node, lamportTime, prune });
  }

  joinIntent(node: string, lamportTime: bigint): this {
    return this.receive({ kind: "join", node, lamportTime });
  }

  status(name: string): string | undefined {
    return this.context.registry.find(name)?.status;
  }

  statusTime(name: string): bigint | undefined {
    return this.context.registry.find(name)?.statusTime;
  }

  /** Takes the broadcasts for the next packet from the queues, and decodes them. */
  packet(limitBytes: number = 1_395): SerfMessage[] {
    return this.context.queues.take(3, limitBytes).map(decodeSerfMessage);
  }

  /** Returns the decoded unicast messages sent since the last call. */
  takeSent(): { readonly to: string; readonly message: SerfMessage }[] {
    return this.swim.sent.splice(0).map(({ recipient, payload }) => ({
      to: recipient.name ?? `${recipient.endpoint.address}:${recipient.endpoint.port}`,
      message: decodeSerfMessage(payload),
    }));
  }

  /**
   * Returns one string per event emitted so far, in order. Each has the event's kind followed by
   * its name or its members' names, such as `member-join a,b`.
   */
  story(): string[] {
    return this.events.map((event) =>
      "members" in event
        ? `${event.kind} ${event.members.map(({ name }) => name).join(",")}`
        : `${event.kind} ${event.name}`,
    );
  }

  reported(kind: SerfReport["kind"]): readonly SerfReport[] {
    return this.reports.filter((report) => report.kind === kind);
  }
}
