/**
 * Runs the checks of `serf doctor`, and lists each problem with its evidence and a suggested fix.
 */
import type { ComponentChild } from "preact";
import { useEffect } from "preact/hooks";
import { countText, shortClockText } from "../model/format-time.ts";
import type { Diagnosis } from "../source/cluster-source.ts";
import { ActionResult } from "./action-result.tsx";
import { type ActionDrawerProps, useAction } from "./action-state.ts";
import { Drawer } from "./drawer.tsx";

const EMPTY_DIAGNOSIS: Diagnosis = { findings: [], unchecked: [] };

interface DoctorDrawerProps extends Omit<ActionDrawerProps, "model"> {
  /** If set, the checks wait for a click, because they probe members. */
  readonly waitsForClick: boolean;
}

export function DoctorDrawer({ source, close, waitsForClick }: DoctorDrawerProps): ComponentChild {
  const { state, run } = useAction<Diagnosis & { readonly checkedMs: number }>();
  const { findings, unchecked } = state.result ?? EMPTY_DIAGNOSIS;
  const examine = (): void =>
    run(async () => ({
      ...EMPTY_DIAGNOSIS,
      ...(await source.examine?.()),
      checkedMs: source.nowMs(),
    }));
  const allClear = unchecked.length === 0 ? "No problems found." : "Some checks could not be run.";
  useEffect(() => {
    if (!waitsForClick) examine();
  }, [waitsForClick]);
  return (
    <Drawer title="Doctor" close={close}>
      <p class="soft">
        The agent probes members directly and indirectly, which can take several seconds. “Here”
        means this agent's machine.
      </p>
      <ActionResult state={state}>
        {findings.length > 0 ? `${countText(findings.length, "problem")}:` : allClear}
      </ActionResult>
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
          <span class="soft">
            Checked at {shortClockText(state.result.checkedMs, source.nowMs())}.
          </span>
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
