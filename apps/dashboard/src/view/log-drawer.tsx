/** The side panel that shows the agent's log, newest line first. */
import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import type { ClusterModel } from "../model/cluster-model.ts";
import {
  extentText,
  linesWith,
  LOG_LEVELS,
  type LogLevel,
  type LogLine,
} from "../model/log-buffer.ts";
import { Drawer } from "./drawer.tsx";

const LEVEL_LABELS: Readonly<Record<LogLevel, string>> = {
  INFO: "All",
  WARN: "Warnings and errors",
  ERR: "Errors",
};

interface LogDrawerProps {
  readonly model: ClusterModel;
  readonly close: () => void;
}

export function LogDrawer({ model, close }: LogDrawerProps): ComponentChild {
  const [level, setLevel] = useState<LogLevel>("INFO");
  const [text, setText] = useState("");
  const [paused, setPaused] = useState<readonly LogLine[]>();
  const allLines = paused ?? model.log.newestFirst();
  const lines = linesWith(allLines, { level, text });
  return (
    <Drawer title="Log" close={close}>
      <div class="log-filter">
        <input
          data-first
          type="search"
          value={text}
          placeholder="Search the log"
          aria-label="Search the log"
          onInput={(event) => setText(event.currentTarget.value)}
        />
        {LOG_LEVELS.map((each) => (
          <button
            type="button"
            key={each}
            aria-pressed={each === level}
            onClick={() => setLevel(each)}
          >
            {LEVEL_LABELS[each]}
          </button>
        ))}
        <button
          type="button"
          aria-pressed={paused !== undefined}
          onClick={() => setPaused(paused === undefined ? model.log.newestFirst() : undefined)}
        >
          {paused === undefined ? "Pause" : "Resume"}
        </button>
      </div>
      <p class="soft">{extentText(allLines)}</p>
      {lines.length === 0 ? (
        <p class="empty">No matching lines.</p>
      ) : (
        <ol class="log" aria-label="Lines, newest first">
          {lines.map((line) => (
            <li key={line.id} class={`log-${line.level.toLowerCase()}`}>
              <bdi>{line.text}</bdi>
            </li>
          ))}
        </ol>
      )}
    </Drawer>
  );
}
