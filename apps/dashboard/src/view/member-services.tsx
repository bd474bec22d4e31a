/** The services of one member. The agent's own member can be drained here. */
import { drainReason, drainTagName } from "@x/serf/services";
import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import type { ClusterModel } from "../model/cluster-model.ts";
import { isGone, type MemberView } from "../model/member-view.ts";
import { instancesOn, type InstanceView } from "../model/services.ts";
import type { ClusterSource } from "../source/cluster-source.ts";
import { ActionNote } from "./action-note.tsx";
import { useAction } from "./action-state.ts";
import { useCheckOutputs } from "./check-outputs.ts";
import { InstanceReason, InstanceState } from "./instance-state.tsx";

export interface MemberServicesProps {
  readonly member: MemberView;
  readonly model: ClusterModel;
  readonly source: ClusterSource;
}

export function MemberServices({ member, model, source }: MemberServicesProps): ComponentChild {
  const instances = instancesOn(member);
  useCheckOutputs({ model, source }, instances);
  const isOwn = member.name === model.ownName;
  const canDrain = source.drain !== undefined && model.status.may.change && !isGone(member);
  if (instances.length === 0 && !(isOwn && canDrain)) return null;
  return (
    <>
      <h3>Services</h3>
      {instances.length === 0 && <p class="soft">It announces none.</p>}
      <ul class="instances">
        {instances.map((instance) => (
          <li key={instance.service}>
            <p>
              <span>
                <bdi>{instance.service}</bdi>
                {instance.port !== undefined && <span class="soft"> port {instance.port}</span>}
              </span>{" "}
              <InstanceState instance={instance} />
            </p>
            <InstanceReason instance={instance} />
          </li>
        ))}
      </ul>
      {canDrain && isOwn && <DrainForm {...{ member, model, source, instances }} />}
      {canDrain && !isOwn && (
        <p class="soft">
          To drain it, run <code>serf drain</code> on that machine, or open the page of its agent.
        </p>
      )}
    </>
  );
}

interface DrainFormProps extends MemberServicesProps {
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
      return "Drained. It gets no new traffic.";
    });
  };
  const end = (service?: string): void => {
    void run(async () => {
      await source.drain?.({ isDrained: false, service });
      return "The drain has ended.";
    });
  };
  const isDrained = drainReason(member.tags) !== undefined;
  const drainedAlone = instances.filter(({ service }) => drainTagName(service) in member.tags);
  const lastOf = instances
    .filter(({ isUsable }) => isUsable)
    .map(({ service }) => service)
    .filter((name) => model.services.find((each) => each.name === name)?.usableCount === 1);
  return (
    <>
      {isAsked ? (
        <form class="question" aria-label="Drain" onSubmit={start}>
          <p>
            DNS and load balancers will send no new traffic to <bdi>{member.name}</bdi>. It stays a
            member, and its services go on running.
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
          {drainedAlone.map(({ service }) => (
            <button type="button" key={service} onClick={() => end(service)}>
              End the drain of <bdi>{service}</bdi>
            </button>
          ))}
        </div>
      )}
      <ActionNote state={state} />
    </>
  );
}

function focus(input: HTMLInputElement | null): void {
  input?.focus();
}
