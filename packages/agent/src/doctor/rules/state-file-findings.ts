/** Findings about the files that keep an agent's services. The agent reports them itself. */
import type { Examination } from "../facts/examination.ts";
import { quoted, shellWord, shown } from "../facts/wording.ts";
import type { Finding } from "./finding.ts";
import { remedy } from "./remedies.ts";

/** A file that is behind the agent's state, and those that a start has set aside or left out. */
export function stateFileFindings({ fileFaults, host, self }: Examination): readonly Finding[] {
  const { unwritten = [], setAside = [], broken = [] } = fileFaults ?? {};
  // The finding about the snapshot or tags file beside it has the cause, and a better remedy.
  const isExplained = (path: string): boolean =>
    host?.unwritable.some((each) => path.startsWith(each.path)) === true;
  return [
    ...unwritten
      .filter(({ path }) => !isExplained(path))
      .map(({ path, fault }): Finding => ({
        kind: "file-not-writable",
        member: self.name,
        problem: `The agent cannot write ${shown(path)}, so a restart would undo the last changes of its services.`,
        evidence: `The system says ${quoted(fault)}.`,
        fix: remedy(
          `ls -ld ${shellWord(path)}`,
          "here: make room on that disk, or let the agent write there; it keeps trying",
        ),
      })),
    ...setAside.map((path): Finding => ({
      kind: "damaged-file",
      member: self.name,
      problem:
        "A start could not use all that the agent had saved: registered instances or drains may be missing.",
      evidence: `The file was set aside as ${shown(path)}. The log of that start says why.`,
      fix: remedy(
        `rm ${shellWord(path)}`,
        "here, when you have registered or drained again what is missing",
      ),
    })),
    ...broken.map((path): Finding => ({
      kind: "broken-definition",
      member: self.name,
      problem: `The agent runs without services or checks of ${shown(path)}, so a dead service may pass.`,
      evidence: "Its start has found a fault in that file, and has logged it.",
      fix: remedy("serf reload", "here: it names the fault, and applies the file once it is right"),
    })),
  ];
}
