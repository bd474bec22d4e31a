/** Shows one instance of a service: its state as a symbol and a word, its place, and why it is so. */
import { shownState } from "@x/serf/services";
import type { ComponentChild } from "preact";
import type { Condition } from "../model/member-view.ts";
import type { InstanceView, DisplayState } from "../model/services.ts";
import { durationText, shortClockText } from "../model/format-time.ts";
import { ConditionIcon } from "./condition-icon.tsx";

/** Instances have the symbols and colours of members. */
export const stateSigns: Readonly<Record<DisplayState, Condition>> = {
  passing: "alive",
  warning: "suspect",
  held: "suspect",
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

export function InstanceState({ instance, label }: InstanceStateProps): ComponentChild {
  const state = shownState(instance);
  const sign = stateSigns[state];
  return (
    <span class={`condition condition-${sign}`}>
      <ConditionIcon condition={sign} />
      {label !== undefined && <bdi>{label}</bdi>}
      {(label === undefined || state !== "passing") && <span>{state}</span>}
    </span>
  );
}

export interface InstanceFactsProps {
  readonly instance: InstanceView;
  readonly nowMs: number;
}

/** Its id and address, since when it does not pass, the reason of its drain, and its check's output. */
export function InstanceFacts({ instance, nowMs }: InstanceFactsProps): ComponentChild {
  const { address, id, output, reason, service, state } = instance;
  const facts = [id === service ? address : `${id} at ${address}`, ...notesOf(instance, nowMs)];
  return (
    <>
      <p class="soft instance-facts">
        <bdi>{facts.join(", ")}</bdi>
      </p>
      {[state === "draining" ? reason : "", output?.trim()].filter(Boolean).map((text, index) => (
        <p key={index} class="output" title={text}>
          <bdi>{text}</bdi>
        </p>
      ))}
    </>
  );
}

function notesOf(instance: InstanceView, nowMs: number): readonly string[] {
  const { drain, held_until: heldUntil, serving, since, state } = instance;
  const isDrained = state === "draining";
  const [start, end] = isDrained ? [drain?.since, drain?.until] : [since, heldUntil];
  return [
    start && `for ${durationText(nowMs - Date.parse(start))}`,
    isDrained && drain?.account && `by ${drain.account}`,
    end && `${isDrained ? "" : "held "}until ${shortClockText(Date.parse(end), nowMs)}`,
    serving && state !== "passing" && "still gets traffic",
  ].flatMap((note) => note || []);
}
