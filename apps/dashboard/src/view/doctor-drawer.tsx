/** Shows the problems of the cluster, with the evidence and a command that solves each. */
import type { ComponentChild } from "preact";
import { useEffect, useState } from "preact/hooks";
import { countText } from "../model/time-text.ts";
import type { ClusterSource, Finding } from "../source/cluster-source.ts";
import { ActionNote } from "./action-note.tsx";
import { useAction } from "./action-state.ts";
import { Drawer } from "./drawer.tsx";

export interface DoctorDrawerProps {
  readonly source: ClusterSource;
  readonly close: () => void;
}

export function DoctorDrawer({ source, close }: DoctorDrawerProps): ComponentChild {
  const [findings, setFindings] = useState<readonly Finding[]>([]);
  const [state, run] = useAction();
  const examine = (): void => {
    setFindings([]);
    void run(async () => {
      const found = (await source.examine?.()) ?? [];
      setFindings(found);
      return found.length === 0 ? "No problems found." : `${countText(found.length, "problem")}:`;
    });
  };
  useEffect(examine, []);
  return (
    <Drawer title="Doctor" close={close}>
      <p class="soft">
        The agent asks every member, directly and by way of others. That takes some seconds.
      </p>
      <ActionNote state={state} />
      {findings.map(({ problem, evidence, fix }, index) => (
        <section key={index}>
          <h3>
            <bdi>{problem}</bdi>
          </h3>
          <p>
            Known from: <bdi>{evidence}</bdi>
          </p>
          <p>
            What helps: <code>{fix}</code>
          </p>
        </section>
      ))}
      <button type="button" disabled={state.kind === "running"} onClick={examine}>
        Look again
      </button>
    </Drawer>
  );
}
