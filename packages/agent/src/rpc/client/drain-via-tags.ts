/**
 * Starts and ends drains by editing the member's tags. This is the fallback for HashiCorp Serf,
 * which has no `drain` command.
 */
import type { Tags } from "@x/serf";
import {
  type DrainTarget,
  instancesOf,
  type ServiceCalls,
  ServiceError,
  startDrain,
} from "@x/services";
import {
  covers,
  DOCUMENT_TAG,
  drainsInTags,
  drainTagName,
  findTarget,
  type NamedInstance,
  planDrainEnd,
  restartWarnings,
  SURVIVES_KEY,
} from "@x/services/internal";
import { type SendQuery, isChecked } from "./check-output-query.ts";

/** The subset of the RPC client that draining by tags needs. */
export interface TagAgent {
  stats(): Promise<Readonly<Record<string, Tags>>>;
  updateTags(change: { readonly set?: Tags; readonly deleted?: readonly string[] }): Promise<void>;
  readonly query?: SendQuery;
}

/** Implements `drain` and `endDrain` with commands that every agent supports. */
export function tagDrains(agent: TagAgent): Pick<ServiceCalls, "drain" | "endDrain"> {
  return {
    async drain(request = {}) {
      if (request.forMs !== undefined) throw unsupported("A drain with an expiry time");
      const { instances } = await readMember(agent, request);
      const target = findTarget(request, instances);
      await agent.updateTags(startDrain({ ...target, reason: request.reason }));
      return { warnings: restartWarnings((await agent.stats())["agent"]?.[SURVIVES_KEY]) };
    },
    async endDrain(target = {}) {
      const { tags, instances } = await readMember(agent, target);
      const { ended, warnings } = planDrainEnd(target, drainsInTags(tags), instances);
      const deleted = ended.map(({ service }) => drainTagName(service));
      if (deleted.length > 0) await agent.updateTags({ deleted });
      return { hasEnded: deleted.length > 0, warnings };
    },
  };
}

/** Creates the error for a feature that the connected agent does not support. */
export function unsupported(what: string): ServiceError {
  const text = `${what} is not supported by this agent, which may be HashiCorp Serf`;
  return new ServiceError("unsupported", text);
}

async function readMember(
  agent: TagAgent,
  { service, id }: DrainTarget,
): Promise<{ readonly tags: Tags; readonly instances: readonly NamedInstance[] }> {
  if (id !== undefined) throw unsupported("Draining a single instance");
  const { tags = {}, agent: { name = "" } = {} } = await agent.stats();
  return {
    tags,
    instances: await instancesInTags({ name, tags }, service, agent.query?.bind(agent)),
  };
}

/**
 * Lists the instances announced in the local member's port tags.
 *
 * @param wanted - the service that the caller is looking for. It is listed even without a port tag,
 *   if a `serf check` process announces it in a service document.
 */
export async function instancesInTags(
  { name, tags }: { readonly name: string; readonly tags: Tags },
  wanted: string | undefined,
  sendQuery: SendQuery | undefined,
): Promise<readonly NamedInstance[]> {
  const inPortTags = instancesOf({ name, status: "alive", tags });
  if (sendQuery === undefined || wanted === undefined || !(DOCUMENT_TAG in tags)) return inPortTags;
  if (inPortTags.some((each) => covers({ service: wanted }, each))) return inPortTags;
  return (await isChecked(name, wanted, sendQuery))
    ? [...inPortTags, { service: wanted, id: wanted }]
    : inPortTags;
}
