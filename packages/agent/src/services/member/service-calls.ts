/**
 * Implements `agent.services`. It turns client calls into state changes, and warns if a change
 * would not survive a restart.
 */
import { SerfError } from "@x/serf";
import type { RunningSerf } from "@x/serf/node";
import {
  type DrainTarget,
  fieldsOf,
  covers,
  listChecks,
  listInstances,
  type NamedInstance,
  type ServiceCalls,
  ServiceError,
  type ServiceInput,
} from "@x/services/internal";
import type { AskCluster } from "../../rpc/client/check-output-query.ts";
import { instancesInTags, restartWarnings } from "../../rpc/client/drain-via-tags.ts";
import type { AgentServices } from "./agent-services.ts";
import { now } from "./member-driver.ts";
import { RejectedChangeError } from "./rejected-change-error.ts";
import type { Stored } from "./service-store.ts";

const NOT_PERSISTED_WARNING =
  "this change will be lost if the agent restarts. To persist it, give the agent a " +
  "-snapshot or -tags-file in a writable directory.";
const EMBEDDED_INSTANCE_WARNING =
  "this instance belongs to the application that embeds the agent, so a restart ends its " +
  "drain. For a drain that survives restarts, drain the service or the member.";
const UNDONE_BY_RESTART_WARNING = "a restart of the agent will undo this";
const NO_EXPIRY_WARNING = "the drain will not expire automatically if the agent restarts";

/** Creates the services API of one agent. */
export function createServiceCalls(own: AgentServices, serf: RunningSerf): ServiceCalls {
  /**
   * Finds instances that appear in the member's tags but are not managed by the agent, such as
   * those of `serf check`. Returns an empty array if the agent itself manages an instance of
   * `service`.
   */
  const elsewhere = async ({ service }: DrainTarget): Promise<readonly NamedInstance[]> => {
    if (fieldsOf(own.state).some((each) => covers({ service }, each))) return [];
    const ask: AskCluster = ({ name, payload, ...options }) => serf.query(name, payload, options);
    return instancesInTags(
      { name: serf.localMember.name, tags: own.state.otherTags },
      service,
      ask,
    );
  };
  const remove =
    (kind: "deregister" | "deregister-check"): ServiceCalls["deregister"] =>
    (id, options) =>
      withServiceErrors(async () => {
        const { warnings } = await own.register({ kind, id });
        const { instancesWriteError } = await own.save();
        for (const text of [...warnings, ...writeErrorWarnings(instancesWriteError)])
          options?.onWarning?.(text);
      });
  return {
    register: (entries, { replacesChecks, isLimited } = {}) =>
      withServiceErrors(async () => {
        const change = { services: copyOf(entries), replacesChecks, isLimited };
        const { added, warnings } = await own.register({ kind: "register", ...change });
        const { definitionWarnings } = await import("../../services/internal.ts");
        const { hasFiles, instancesWriteError } = await own.save();
        const lost = hasFiles ? writeErrorWarnings(instancesWriteError) : [NOT_PERSISTED_WARNING];
        return {
          ids: added.map(({ fields }) => fields.id),
          warnings: [...added.flatMap(definitionWarnings), ...warnings, ...lost],
        };
      }),
    deregister: remove("deregister"),
    deregisterCheck: remove("deregister-check"),
    heartbeat: (heartbeat, options) =>
      withServiceErrors(async () => {
        const before = own.state;
        const { state } = own.apply({ ...heartbeat, kind: "heartbeat" });
        const hasChanged = state.saved.reports.some(
          (each, at) => each.state !== before.saved.reports[at]?.state,
        );
        if (!hasChanged && state.tags === before.tags) return;
        const [{ instancesWriteError }] = await Promise.all([own.save(), own.tagsApplied()]);
        for (const text of writeErrorWarnings(instancesWriteError)) options?.onWarning?.(text);
      }),
    drain: (request = {}) =>
      withServiceErrors(async () => {
        const change = { ...request, kind: "drain", elsewhere: await elsewhere(request) } as const;
        const before = own.state;
        const drain = own.apply(change).state.drains.find((each) => !before.drains.includes(each));
        const [stored] = await Promise.all([own.save(), own.announce()]);
        if (!stored.hasFiles) return { warnings: restartWarnings("false") };
        if (own.state.announced.some(({ fields }) => fields.id === drain?.id))
          return { warnings: [EMBEDDED_INSTANCE_WARNING] };
        const writeError = drainWriteError(drain, stored);
        const isEndless = writeError === undefined && request.forMs !== undefined;
        return {
          warnings: isEndless
            ? writeErrorWarnings(stored.instancesWriteError, NO_EXPIRY_WARNING)
            : writeErrorWarnings(writeError),
        };
      }),
    endDrain: (target = {}) =>
      withServiceErrors(async () => {
        const change = {
          ...target,
          kind: "end-drain",
          elsewhere: await elsewhere(target),
        } as const;
        const before = own.state;
        const { state, warnings } = own.apply(change);
        const ended = before.drains.find((each) => !state.drains.includes(each));
        const [stored] = await Promise.all([own.save(), own.announce()]);
        // Warn about a write error even if there was no drain to end. An earlier call may have
        // ended the drain but failed to save the change. Without the warning, a retry that also
        // fails to save would look like a success.
        const lost = writeErrorWarnings(drainWriteError(ended ?? target, stored));
        return {
          hasEnded: state.drains.length < before.drains.length,
          warnings: [...warnings, ...lost],
        };
      }),
    async list() {
      const { state } = own;
      const { drains, memberChecks } = state;
      const instances = listInstances(state, now());
      // Wait until the member's tags have been updated, so that a caller who reads the tags next
      // does not see an older state than this list.
      await own.tagsApplied();
      return {
        instances,
        drains,
        ...(memberChecks.length > 0 && { memberChecks: listChecks(state, memberChecks) }),
      };
    },
  };
}

/**
 * Returns the write error, if any, that keeps a drain from being persisted. Member and service
 * drains are stored as tags, whereas instance drains are stored in the instances file.
 */
function drainWriteError(drain: DrainTarget | undefined, stored: Stored): string | undefined {
  return drain?.id === undefined ? stored.tagsWriteError : stored.instancesWriteError;
}

function writeErrorWarnings(
  writeError: string | undefined,
  result = UNDONE_BY_RESTART_WARNING,
): readonly string[] {
  return writeError === undefined
    ? []
    : [`${writeError}. The agent keeps retrying. Until the write succeeds, ${result}.`];
}

/**
 * Copies the service definitions. They are applied only after an asynchronous import, and the
 * caller could mutate them in the meantime.
 */
function copyOf(entries: readonly ServiceInput[]): readonly unknown[] {
  if (!Array.isArray(entries)) {
    throw new ServiceError(
      "refused",
      'expected an array of instances, as in register([{ name: "web", port: 80 }])',
    );
  }
  try {
    return structuredClone(entries);
  } catch (error) {
    const text =
      "the definitions are not JSON-serialisable, or are nested too deeply. To use a function as a health check, call announceService";
    throw new ServiceError("refused", text, { cause: error });
  }
}

async function withServiceErrors<Result>(call: () => Promise<Result>): Promise<Result> {
  try {
    return await call();
  } catch (error) {
    if (error instanceof RejectedChangeError) throw error.serviceError;
    if (!(error instanceof SerfError)) throw error;
    const text =
      error.code === "broadcast-timeout" ? "timeout waiting for update broadcast" : error.message;
    throw new ServiceError("refused", text, { cause: error });
  }
}
