/** Explains the keys and the symbols of the page. */
import type { ComponentChild } from "preact";
import type { Condition } from "../model/member-view.ts";
import { Drawer } from "./drawer.tsx";
import { ConditionText } from "./member-sign.tsx";

const KEYS: readonly (readonly [string, string])[] = [
  ["/", "Search members"],
  ["M", "Show the map, or go to it; arrow keys, Enter, + and −, 0 shows all"],
  ["L", "Go to the list; arrow keys, Enter"],
  ["P", "Pause the timeline, or resume it"],
  ["E", "Send an event"],
  ["Q", "Send a query"],
  ["K", "Encryption keys"],
  ["D", "Doctor"],
  ["G", "Log"],
  ["Esc", "Close, or empty the search"],
  ["?", "This list"],
];

const MEANINGS: readonly (readonly [Condition, string])[] = [
  ["alive", "It answers."],
  ["suspect", "It was silent. It has a few seconds to answer before it counts as failed."],
  ["failed", "Nobody reaches it. The others go on trying for a day."],
  ["missing", "The agent knew it before its own restart, and has not heard of it since."],
  ["leaving", "It has said that it is leaving."],
  ["left", "It left on purpose."],
];

export function HelpDrawer({ close }: { readonly close: () => void }): ComponentChild {
  return (
    <Drawer title="Help" close={close}>
      <h3>Keyboard</h3>
      <dl class="facts key-list">
        {KEYS.map(([key, text]) => (
          <>
            <dt key={key}>
              <kbd>{key}</kbd>
            </dt>
            <dd>{text}</dd>
          </>
        ))}
      </dl>
      <h3>Signs</h3>
      <dl class="facts">
        {MEANINGS.map(([condition, text]) => (
          <>
            <dt key={condition}>
              <ConditionText condition={condition} />
            </dt>
            <dd>{text}</dd>
          </>
        ))}
      </dl>
    </Drawer>
  );
}
