import { h } from "preact";
import { render } from "preact-render-to-string";
import { describe, expect, it } from "vitest";
import { shortClockText } from "../../src/model/format-time.ts";
import type { InstanceView } from "../../src/model/services.ts";
import { StaleWarning } from "../../src/view/drawer.tsx";
import { InstanceFacts } from "../../src/view/instance-state.tsx";
import { TimeAgo } from "../../src/view/time-ago.tsx";
import { record, servicesJson } from "../support/member-records.ts";

const NOW_MS = 60_000;
const clock = (atMs: number): string => shortClockText(atMs, NOW_MS);

function textOf(details: Partial<InstanceView>, warning?: string, nowMs = NOW_MS): string {
  const [web] = servicesJson([record("a", { tags: { "service.web": "80:critical" } })]);
  const [listed] = web?.instances ?? [];
  if (listed === undefined) throw new Error("no instance");
  const facts = h(InstanceFacts, { instance: { ...listed, service: "web", ...details }, nowMs });
  const html = render(h(StaleWarning.Provider, { value: warning }, facts));
  return html.replaceAll("</p>", "|").replaceAll(/<[^>]+>/g, "");
}

describe("InstanceFacts", () => {
  const failing = { output: "disk full", since: new Date(5_000).toISOString(), readMs: 35_000 };

  it("shows the age of a check's output", () => {
    expect(textOf(failing)).toBe(
      `10.0.0.1:80, since ${clock(5_000)}, output read 25 s ago|disk full |`,
    );
  });

  it("gives the end of a hold once", () => {
    const until = new Date(90_000).toISOString();
    const output = `held until ${until} because it is flapping`;

    expect(textOf({ withheld: "held", held_until: until, output }).match(/until/g)).toHaveLength(1);
  });

  it("does not change while the page is disconnected", () => {
    expect(textOf(failing, "Not live")).toContain(`output read at ${clock(35_000)}`);
    expect(textOf(failing, "Not live", NOW_MS + 9_000)).toBe(textOf(failing, "Not live"));
  });
});

describe("TimeAgo", () => {
  it.each([
    [undefined, 2, "55 s ago"],
    ["Not live", 2, "15:42:05"],
    ["Not live", 3, "2026-01-02"],
  ])("with the warning %j, on day %i, shows %j", (value, today, text) => {
    const [atMs, nowMs] = [
      new Date(2026, 0, 2, 15, 42, 5).getTime(),
      new Date(2026, 0, today, 15, 43).getTime(),
    ];
    const time = h(TimeAgo, { atMs, nowMs });

    expect(render(h(StaleWarning.Provider, { value }, time))).toContain(`>${text}<`);
  });
});
