/** Carries out the calls of clients about the agent's own instances and drains. */
import type { RunningSerf } from "@x/serf/node";
import {
  DEFAULT_DRAIN_REASON,
  drainTagName,
  instancesOf,
  startDrain,
  type TagChange,
} from "@x/serf/services";
import { type Drainable, drainsInTags, findById, findTarget, planEnd } from "../drain-targets.ts";
import {
  type DrainRequest,
  type DrainTarget,
  type Heartbeat,
  type ServiceCalls,
  ServiceError,
  type Warned,
} from "../rpc/service-calls.ts";
import type { ServiceInput } from "../formats/service-entry.ts";
import type { AskCluster } from "../services/check-query.ts";
import { instancesInTags, restartWarnings, SURVIVES_KEY } from "../tag-drains.ts";
import type { OwnServices } from "./own-services.ts";

const REASON_BYTES_LIMIT = 512;
const ACCOUNT_LENGTH_LIMIT = 64;
const LONGEST_DRAIN_MS = 365 * 24 * 3_600_000;
/** A report that only repeats the state is saved after this time, together with all others. */
const REPORT_SAVE_MS = 1_000;

/** The agent's member. */
export interface CallPorts {
  readonly serf: RunningSerf;
  readonly updateTags: (change: TagChange) => Promise<void>;
}

/** `agent.services`. */
export class AgentCalls implements ServiceCalls {
  readonly #own: OwnServices;
  readonly #ports: CallPorts;
  #isSavePlanned = false;

  constructor(own: OwnServices, ports: CallPorts) {
    this.#own = own;
    this.#ports = ports;
  }

  async register(entries: readonly ServiceInput[]): ReturnType<ServiceCalls["register"]> {
    if (entries.length === 0) throw new ServiceError("refused", "there is no service to register");
    // The agent keeps the entries, so the caller must not be able to change them.
    const copies = structuredClone(entries);
    const { ids, warnings } = await (await this.#own.loadInstances()).register(copies);
    this.#own.instancesChanged();
    if (await this.#own.persist()) return { ids, warnings };
    const lost =
      "a restart of the agent will forget this. To keep it, the agent needs a -snapshot or " +
      "-tags-file in a folder that it can write.";
    return { ids, warnings: [...warnings, lost] };
  }

  async deregister(id: string): Promise<void> {
    await (await this.#own.loadInstances()).deregister(id);
    this.#own.instancesChanged();
    await this.#own.persist();
  }

  async heartbeat(heartbeat: Heartbeat): Promise<void> {
    const instances = this.#own.instances ?? (await this.#own.loadInstances());
    const hasChanged = instances.report(heartbeat);
    this.#own.announceWaiting();
    if (hasChanged) return void (await this.#own.persist());
    if (this.#isSavePlanned) return;
    this.#isSavePlanned = true;
    setTimeout(() => {
      this.#isSavePlanned = false;
      void this.#own.persist();
    }, REPORT_SAVE_MS).unref();
  }

  async drain(request: DrainRequest = {}): Promise<Warned> {
    const { forMs, account } = request;
    const reason = request.reason || DEFAULT_DRAIN_REASON;
    if (Buffer.byteLength(reason) > REASON_BYTES_LIMIT) {
      throw new ServiceError("refused", `a reason may have ${REASON_BYTES_LIMIT} bytes`);
    }
    if (forMs !== undefined && !(forMs > 0 && forMs <= LONGEST_DRAIN_MS)) {
      throw new ServiceError("refused", "a drain that ends by itself may last from 1ms to 8760h");
    }
    const target = findTarget(this.#ownTarget(request), await this.#drainable(request));
    const drain = {
      ...target,
      reason,
      account: account?.slice(0, ACCOUNT_LENGTH_LIMIT),
      untilMs: forMs && Math.round(Date.now() + forMs),
    };
    const { drains } = this.#own;
    await refusing(async () => {
      if (drain.id === undefined) {
        return drains.expect(drain, () => this.#ports.updateTags(startDrain(drain)));
      }
      this.#own.instances?.running.checkRoom(this.#own.baseTags, [...drains.all, drain]);
      drains.start(drain);
      await this.#own.announce();
    });
    const isSaved = await this.#own.persist();
    const hasTagLost = drain.id === undefined && this.#own.drainStats()?.[SURVIVES_KEY] === "false";
    if (hasTagLost || (!isSaved && drain.id !== undefined)) {
      return { warnings: restartWarnings("false") };
    }
    const endless = "after a restart of the agent the drain will not end by itself: see its log.";
    return { warnings: isSaved || forMs === undefined ? [] : [endless] };
  }

  async endDrain(target: DrainTarget = {}): ReturnType<ServiceCalls["endDrain"]> {
    const { drains } = this.#own;
    const instances = await this.#drainable(target);
    const present = [
      ...drainsInTags(this.#own.baseTags),
      ...drains.all.filter(({ id }) => id !== undefined),
    ];
    const { ended, warnings } = planEnd(this.#ownTarget(target), present, instances);
    const [first] = ended;
    await refusing(async () => {
      if (first?.id !== undefined) {
        drains.end(first);
        await this.#own.announce();
      } else if (first !== undefined) {
        const deleted = ended.map(({ service }) => drainTagName(service));
        await this.#ports.updateTags({ set: {}, deleted });
      }
    });
    await this.#own.persist();
    return { hasEnded: first !== undefined, warnings };
  }

  async list(): ReturnType<ServiceCalls["list"]> {
    return { instances: this.#own.instances?.list() ?? [], drains: this.#own.drains.all };
  }

  /** The agent's instances, and those that are only tags, such as the ones of `serf check`. */
  async #drainable({ service }: DrainTarget): Promise<readonly Drainable[]> {
    const { serf } = this.#ports;
    const member = { name: serf.localMember.name, tags: this.#own.baseTags };
    const ask: AskCluster = ({ name, payload, ...options }) => serf.query(name, payload, options);
    const own = this.#own.instances?.running.fields ?? [];
    return [...own, ...(await instancesInTags(member, service, ask))];
  }

  /** An instance that is only a tag has no letter, and is the only one of its name. */
  #ownTarget(target: DrainTarget): DrainTarget {
    const { id, service } = target;
    if (id === undefined || service !== undefined) return target;
    if (this.#own.instances?.running.find(id) !== undefined) return target;
    const tagged = instancesOf({ name: "", status: "alive", tags: this.#own.baseTags });
    const found = findById(tagged, id);
    return found === undefined ? target : { service: found.service };
  }
}

/** Tags can be refused for many reasons, each with a text for the operator. */
async function refusing(change: () => Promise<void>): Promise<void> {
  try {
    await change();
  } catch (error) {
    throw new ServiceError("refused", (error as Error).message, { cause: error });
  }
}
