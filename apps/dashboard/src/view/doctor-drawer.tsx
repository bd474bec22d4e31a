/**
 * Runs the checks of `serf doctor`, and lists each problem with its evidence and a suggested fix.
 */
import type { ComponentChild } from "preact";
import { useEffect, useState } from "preact/hooks";
import { countText, shortClockText } from "../model/format-time.ts";
import type { ClusterSource, Diagnosis } from "../source/cluster-source.ts";
import { ActionResult } from "./action-result.tsx";
import { useAction } from "./action-state.ts";
import { Drawer } from "./drawer.tsx";

const EMPTY_DIAGNOSIS: Diagnosis = { findings: [], unchecked: [] };

interface DoctorDrawerProps {
  readonly source: ClusterSource;
  readonly close: () => void;
  /** If set, the checks wait for a click, because they probe members. */
  readonly waitsForClick: boolean;
}

export function DoctorDrawer({ source, close, waitsForClick }: DoctorDrawerProps): ComponentChild {
  const [{ findings, unchecked }, setDiagnosis] = useState(EMPTY_DIAGNOSIS);
  const [checkedMs, setCheckedMs] = useState(0);
  const [state, run] = useAction();
  const examine = (): void => {
    void run(async () => {
      setDiagnosis(EMPTY_DIAGNOSIS);
      const found = (await source.examine?.()) ?? EMPTY_DIAGNOSIS;
      setDiagnosis(found);
      setCheckedMs(source.nowMs());
      if (found.findings.length > 0) return `${countText(found.findings.length, "problem")}:`;
      return found.unchecked.length === 0 ? "No problems found." : "Some checks could not be run.";
    });
  };
  useEffect(() => {
    if (!waitsForClick) examine();
  }, [waitsForClick]);
  return (
    <Drawer title="Doctor" close={close}>
      <p class="soft">
        The agent probes members directly and indirectly, which can take several seconds. “Here”
        means this agent's machine.
      </p>
      <ActionResult state={state} />
      {findings.map(({ problem, evidence, fix }, index) => (
        <section key={index} class="finding">
          <h3>
            <bdi>{problem}</bdi>
          </h3>
          <p class="soft">
            <bdi>{evidence}</bdi>
          </p>
          <Remedy fix={fix} />
        </section>
      ))}
      {unchecked.map((check) => (
        <p key={check} class="soft">
          Not checked: <bdi>{check}</bdi>
        </p>
      ))}
      <p>
        <button type="button" aria-disabled={state.kind === "running"} onClick={examine}>
          {state.kind === "idle" ? "Run the checks" : "Check again"}
        </button>{" "}
        {state.kind === "done" && (
          <span class="soft">Checked at {shortClockText(checkedMs, source.nowMs())}.</span>
        )}
      </p>
    </Drawer>
  );
}

/** Renders the command that fixes a problem. A trailing shell comment goes on a separate line. */
function Remedy({ fix }: { readonly fix: string }): ComponentChild {
  const [command, ...comment] = fix.split(" # ");
  return (
    <pre>
      <bdi>{command}</bdi>
      {comment.length > 0 && <bdi class="soft">{`\n# ${comment.join(" # ")}`}</bdi>}
    </pre>
  );
}
