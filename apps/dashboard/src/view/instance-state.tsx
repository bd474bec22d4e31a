/** Shows the state of one instance of a service, as a symbol and a word. */
import type { ComponentChild } from "preact";
import type { Condition } from "../model/member-view.ts";
import type { InstanceView } from "../model/services.ts";
import { ConditionSign } from "./member-sign.tsx";

/** Instances have the symbols and colours of members. */
export const stateSigns: Readonly<Record<InstanceView["state"], Condition>> = {
  passing: "alive",
  warning: "suspect",
  critical: "failed",
  failed: "failed",
  draining: "leaving",
  standby: "left",
  left: "left",
};

export interface InstanceStateProps {
  readonly instance: InstanceView;
  /** Shown before the state. */
  readonly label?: string;
}

export function InstanceState({ instance: { state }, label }: InstanceStateProps): ComponentChild {
  const sign = stateSigns[state];
  return (
    <span class={`condition condition-${sign}`}>
      <ConditionSign condition={sign} />
      {label !== undefined && <bdi>{label}</bdi>}
      {(label === undefined || state !== "passing") && <span>{state}</span>}
    </span>
  );
}

/** Why an instance does not pass: the reason of its drain, and the output of its check. */
export function InstanceReason({ instance }: { readonly instance: InstanceView }): ComponentChild {
  const { drainReason, output, state } = instance;
  const reasons = [state === "draining" ? drainReason : undefined, output];
  return reasons.filter(Boolean).map((text, index) => (
    <p key={index} class="output" title={text}>
      <bdi>{text}</bdi>
    </p>
  ));
}
