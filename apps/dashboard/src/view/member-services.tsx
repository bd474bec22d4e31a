/** The services of one member. The agent's own member can be drained here. */
import { drainReason } from "@x/serf/services";
import { drainTagName } from "@x/services/internal";
import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import type { ClusterModel } from "../model/cluster-model.ts";
import { isGone, type MemberView } from "../model/member-view.ts";
import type { InstanceView } from "../model/services.ts";
import type { ClusterSource } from "../source/cluster-source.ts";
import { ActionResult } from "./action-result.tsx";
import { useAction } from "./action-state.ts";
import { useInstanceDetails } from "./instance-details.ts";
import { InstanceFacts, InstanceState } from "./instance-state.tsx";

export interface MemberServicesProps {
  readonly member: MemberView;
  readonly model: ClusterModel;
  readonly source: ClusterSource;
  readonly nowMs: number;
}

export function MemberServices({
  member,
  model,
  source,
  nowMs,
}: MemberServicesProps): ComponentChild {
  const instances = model.services.on(member.name);
  useInstanceDetails({ model, source }, instances);
  const isOwn = member.name === model.ownName;
  const canDrain = source.drain !== undefined && model.status.may.change && !isGone(member);
  if (instances.length === 0 && !(isOwn && canDrain)) return null;
  return (
    <>
      <h3>Services</h3>
      {instances.length === 0 && <p class="soft">This member has no services.</p>}
      <ul class="instances">
        {instances.map((instance) => (
          <li key={`${instance.service} ${instance.id}`}>
            <p>
              <bdi>{instance.service}</bdi> <InstanceState instance={instance} />
            </p>
            <InstanceFacts instance={instance} nowMs={nowMs} />
            {[
              ...instance.service_tags,
              ...Object.entries(instance.meta).map((pair) => pair.join("=")),
            ].map((text, index) => (
              <span class="tag tag-whole" key={index}>
                <bdi>{text}</bdi>
              </span>
            ))}
          </li>
        ))}
      </ul>
      {canDrain && isOwn && <DrainForm {...{ member, model, source, instances }} />}
      {canDrain && !isOwn && (
        <p class="soft">
          To drain this member, run <code>serf drain</code> on its machine, or open its agent's
          dashboard.
        </p>
      )}
    </>
  );
}

interface DrainFormProps extends Omit<MemberServicesProps, "nowMs"> {
  readonly instances: readonly InstanceView[];
}

function DrainForm({ member, model, source, instances }: DrainFormProps): ComponentChild {
  const [isAsked, setAsked] = useState(false);
  const [reason, setReason] = useState("");
  const [state, run] = useAction();
  const start = (event: Event): void => {
    event.preventDefault();
    setAsked(false);
    void run(async () => {
      await source.drain?.({ isDrained: true, reason: reason.trim() });
      return "The member is drained and gets no new traffic.";
    });
  };
  const end = (which: { service?: string; id?: string } = {}): void => {
    void run(async () => {
      await source.drain?.({ isDrained: false, ...which });
      return "The drain has ended.";
    });
  };
  // The list of services may be newer than the member, or older. Its own tags fit its states.
  const tags = instances[0]?.tags ?? member.tags;
  const isDrained = drainReason(tags) !== undefined;
  // Without a tag for its name, a drained instance is drained by its id.
  const otherDrains = new Map(
    instances
      .filter(({ state }) => state === "draining")
      .flatMap(({ id, service }): (readonly [string, Parameters<typeof end>[0]])[] => {
        if (drainTagName(service) in tags) return [[service, { service }]];
        return isDrained ? [] : [[id, { id }]];
      }),
  );
  const lastOf = model.services.all
    .filter(({ instances: all, usableCount }) => {
      const serving = all.filter((each) => each.serving);
      return usableCount > 0 && serving.every(({ name }) => name === member.name);
    })
    .map(({ name }) => name);
  return (
    <>
      {isAsked ? (
        <form class="question" aria-label="Drain" onSubmit={start}>
          <p>
            DNS and load balancers will send no new traffic to <bdi>{member.name}</bdi>. It remains
            a member, and its services keep running.
          </p>
          {lastOf.length > 0 && (
            <p class="note note-warning">
              It is the last usable instance of <bdi>{lastOf.join(", ")}</bdi>.
            </p>
          )}
          <label>
            Reason <span class="soft">(optional)</span>
            <input
              ref={focus}
              value={reason}
              placeholder="maintenance"
              onInput={(event) => setReason(event.currentTarget.value)}
            />
          </label>
          <button type="submit" class="danger">
            Drain it
          </button>
          <button type="button" onClick={() => setAsked(false)}>
            Cancel
          </button>
        </form>
      ) : (
        <div class="buttons">
          <button type="button" onClick={() => (isDrained ? end() : setAsked(true))}>
            {isDrained ? "End the drain" : "Drain this member …"}
          </button>
          {[...otherDrains].map(([label, which]) => (
            <button type="button" key={label} onClick={() => end(which)}>
              End the drain of <bdi>{label}</bdi>
            </button>
          ))}
        </div>
      )}
      <ActionResult state={state} />
    </>
  );
}

function focus(input: HTMLInputElement | null): void {
  input?.focus();
}
