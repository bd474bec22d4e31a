/** Renders the HTML report of a run: results, plots and the watched member's event log. */
import { figuresOf } from "./run-results.ts";
import { LatencyPlane } from "@x/dashboard/latency-plane";
import { quantile, type Spread } from "./measurements.ts";
import { reportStyle } from "./report-style.ts";
import type { Outcome } from "./run-scenario.ts";
import { escapeHtml, plotHtml, type Plot } from "./svg-plot.ts";

/** The maximum number of updates whose propagation is drawn in one plot. */
const SPREAD_LIMIT = 6;
const MAX_LISTED_UPDATES = 8;

const UPDATE_VERBS: Readonly<Record<Spread["kind"], string>> = {
  crash: "crashed",
  event: "was sent",
  join: "joined",
  tags: "changed its tags",
};

/** Renders a self-contained page. `command` is the command line that reproduces the run. */
export function reportHtml(outcome: Outcome, command: string): string {
  const { failures, scenario } = outcome;
  const title = headline(outcome);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}</title>
<style>${reportStyle()}</style>
</head>
<body>
<header${failures.length > 0 ? ' class="wrong"' : ""}>
<h1>${escapeHtml(title)}</h1>
<p>${scenario.members} members, layer ${scenario.layer}, seed ${scenario.seed}, ${(outcome.virtualMs / 1_000).toFixed(1)} virtual seconds. Run it again: <code>${escapeHtml(command)}</code></p>
</header>
${failuresHtml(outcome)}
${updatesHtml(outcome)}
<section class="plots">
${plots(outcome)
  .filter(({ series }) => series.some(({ points }) => points.length > 0))
  .map(plotHtml)
  .join("\n")}
</section>
<h2>Figures</h2>
${resultsHtml(outcome)}
<h2>What ${escapeHtml(scenario.watch)} saw and did</h2>
${memberLogHtml(outcome)}
<details>
<summary>Scenario</summary>
<pre>${escapeHtml(JSON.stringify(scenario, undefined, 2).slice(0, 20_000))}</pre>
</details>
<footer>Real cores and packets in virtual time. The same seed gives the same digest: ${outcome.digest}</footer>
</body>
</html>
`;
}

/** Returns the headline, which summarises the outcome. */
function headline({ agreedMs, cluster, failures, formedMs }: Outcome): string {
  if (failures.length > 0) {
    return `${failures.length === 1 ? "One expectation was" : `${failures.length} expectations were`} not met.`;
  }
  if (formedMs === undefined) return "The cluster did not form.";
  const formed = `The cluster formed in ${secondsText(formedMs)}`;
  const { agreeingCount, upCount } = cluster.views;
  if (agreedMs !== undefined) return `${formed}, and all ${upCount} members agree at the end.`;
  return `${formed}, but only ${agreeingCount} of ${upCount} members agree at the end.`;
}

function failuresHtml({ failures }: Outcome): string {
  if (failures.length === 0) return "";
  const items = failures.map((failure) => `<li>${escapeHtml(failure)}</li>`).join("");
  return `<ul class="panel failures">${items}</ul>`;
}

/** Lists the first few updates with their propagation times. */
function updatesHtml({ measurements }: Outcome): string {
  const items = measurements.spreads
    .slice(0, MAX_LISTED_UPDATES)
    .map(({ about, audience, delaysMs, kind }) => {
      const [first] = delaysMs;
      const what = `<strong>${escapeHtml(about)}</strong> ${UPDATE_VERBS[kind]}`;
      if (first === undefined) return `<li>${what}: nobody heard of it.</li>`;
      const last = secondsText(delaysMs.at(-1) ?? first);
      const reached =
        delaysMs.length >= audience ? `all ${audience}` : `${delaysMs.length} of ${audience}`;
      return `<li>${what}: known to half of the members after ${secondsText(quantile(delaysMs, 0.5))}, to ${reached} after ${last}.</li>`;
    });
  const more = measurements.spreads.length - MAX_LISTED_UPDATES;
  if (more > 0) items.push(`<li>and ${more} more, in the table below</li>`);
  return items.length === 0 ? "" : `<ul class="panel news">${items.join("")}</ul>`;
}

function secondsText(ms: number): string {
  return ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}

function plots(outcome: Outcome): Plot[] {
  const { measurements, scenario } = outcome;
  const { samples } = measurements;
  const overTime = (pick: (sample: (typeof samples)[number]) => number | undefined) =>
    samples.flatMap((sample) => {
      const value = pick(sample);
      return value === undefined ? [] : [[sample.atMs / 1_000, value] as const];
    });
  const startMs = outcome.formedMs ?? scenario.settleWithinMs;
  const marks = scenario.faults.map((fault) => ({
    x: (startMs + fault.atMs) / 1_000,
    label: "member" in fault ? `${fault.kind} ${fault.member}` : fault.kind,
  }));
  const xLabel = "virtual time, s";
  const list: Plot[] = [
    {
      title: "Agreement: members that are right about everybody",
      xLabel,
      yLabel: "members",
      series: [
        { label: "agree", points: overTime((sample) => sample.agreeingCount), shape: "step" },
        { label: "take part", points: overTime((sample) => sample.upCount), shape: "step" },
      ],
      marks,
      empty: "no samples",
    },
    spreadPlot(
      "Spread of news: members that have heard of it",
      measurements.spreads.filter(({ kind }) => kind !== "crash"),
      "no news was sent: give the scenario a workload",
    ),
    spreadPlot(
      "Detection: members that know of a crash",
      measurements.spreads.filter(({ kind }) => kind === "crash"),
      "nobody crashed",
    ),
    {
      title: "False positives: members declared dead while they ran without trouble",
      xLabel,
      yLabel: "deaths so far",
      series: [{ label: "false", points: overTime((sample) => sample.falseDeaths), shape: "step" }],
      marks,
      empty: "no samples",
    },
    {
      title: "Messages per member",
      xLabel,
      yLabel: "datagrams per second",
      series: [{ label: "datagrams", points: overTime((sample) => sample.datagramsPerSecond) }],
      marks,
      empty: "no samples",
    },
    {
      title: "Bytes per member",
      xLabel,
      yLabel: "bytes per second",
      series: [{ label: "bytes", points: overTime((sample) => sample.bytesPerSecond) }],
      marks,
      empty: "no samples",
    },
  ];
  if (scenario.layer === "swim") return list;
  const plane = new LatencyPlane();
  const coordinates = measurements.coordinates().map(({ height, name, vector }) => {
    return [name, { vector, height, error: 0, adjustment: 0 }] as const;
  });
  plane.update(new Map(coordinates), 0);
  return [
    ...list,
    {
      title: "Error of estimated round trips (median over pairs)",
      xLabel,
      yLabel: "relative error, %",
      series: [
        {
          label: "error",
          points: overTime((sample) =>
            sample.rttError === undefined ? undefined : sample.rttError * 100,
          ),
        },
      ],
      marks,
      empty: "no estimates yet",
    },
    {
      title: "Map: distance is round trip",
      xLabel: "ms",
      yLabel: "ms",
      series: [
        {
          label: "members",
          points: [...plane.places.values()].map(({ x, y }) => [x, y] as const),
          shape: "dots",
        },
      ],
      isMap: true,
      empty: "no coordinates",
    },
  ];
}

function spreadPlot(title: string, spreads: readonly Spread[], empty: string): Plot {
  const shown = spreads.filter(({ delaysMs }) => delaysMs.length > 0);
  return {
    title,
    xLabel: "seconds after it happened",
    yLabel: "members",
    series: shown.slice(0, SPREAD_LIMIT).map(({ about, delaysMs }) => ({
      label: about,
      shape: "step",
      points: [
        [0, 0] as const,
        ...delaysMs.map((delayMs, index) => [delayMs / 1_000, index + 1] as const),
      ],
    })),
    empty,
  };
}

function resultsHtml(outcome: Outcome): string {
  const { failures: _failures, spreads, queries, ...results } = figuresOf(outcome);
  const rows = Object.entries(results).map(
    ([name, value]) =>
      `<tr><th scope="row">${escapeHtml(spaced(name))}</th><td>${escapeHtml(formatResult(value))}</td></tr>`,
  );
  for (const { answers, asked } of queries) {
    rows.push(`<tr><th scope="row">query answered by</th><td>${answers} of ${asked}</td></tr>`);
  }
  const heads = ["news", "about", "known to", "first, ms", "median, ms", "last, ms"];
  const updateRows = spreads.map(
    ({ about, audience, firstMs, kind, lastMs, medianMs, reached }) =>
      `<tr><td>${kind}</td><td>${escapeHtml(about)}</td><td>${reached} of ${audience}</td>` +
      `<td>${firstMs ?? "–"}</td><td>${medianMs ?? "–"}</td><td>${lastMs ?? "–"}</td></tr>`,
  );
  const updateTable =
    updateRows.length === 0
      ? ""
      : `<div class="panel"><table><thead><tr>${heads.map((head) => `<th scope="col">${head}</th>`).join("")}</tr></thead><tbody>${updateRows.join("")}</tbody></table></div>`;
  return `<div class="tables"><div class="panel"><table><tbody>${rows.join("")}</tbody></table></div>${updateTable}</div>`;
}

function memberLogHtml({ measurements }: Outcome): string {
  if (measurements.story.length === 0) return "<p>Nothing happened to it.</p>";
  const rows = measurements.story.map(
    ({ atMs, by, text }) =>
      `<tr><td class="number">${(atMs / 1_000).toFixed(3)}</td><td>${escapeHtml(by)}</td><td>${escapeHtml(text)}</td></tr>`,
  );
  return `<div class="scroll"><table><thead><tr><th scope="col">s</th><th scope="col">at</th><th scope="col">what</th></tr></thead><tbody>${rows.join("")}</tbody></table></div>`;
}

function formatResult(value: string | number | null): string {
  return typeof value === "number" ? String(Number(value.toFixed(3))) : (value ?? "never");
}

function spaced(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`).replace(/ ms$/, ", ms");
}
