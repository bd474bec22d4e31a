/** Time series charts of member counts, the event rate, broadcast queues and the health score. */
import type { ComponentChild } from "preact";
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import type { ClusterModel } from "../model/cluster-model.ts";
import type { StatName } from "../model/stats-history.ts";
import { clockText, numberText } from "../model/format-time.ts";

interface Line {
  readonly figure: StatName;
  readonly label: string;
  /** The name of the CSS custom property that holds the line's colour, without the leading `--`. */
  readonly colour: string;
  readonly isDashed?: boolean;
  /**
   * Formats the line's value for the legend. By default, the legend shows the number and `label`.
   */
  readonly text?: (value: number) => string;
}

interface Chart {
  readonly title: string;
  readonly hint: string;
  readonly lines: readonly Line[];
}

const CHARTS: readonly Chart[] = [
  {
    title: "Members",
    hint: "alive and failed",
    lines: [
      { figure: "alive", label: "alive", colour: "alive" },
      { figure: "failed", label: "failed", colour: "failed", isDashed: true },
    ],
  },
  {
    title: "Events and queries",
    hint: "received",
    lines: [{ figure: "messagesPerMinute", label: "in the last minute", colour: "accent" }],
  },
  {
    title: "Broadcast queues",
    hint: "on this agent",
    lines: [
      { figure: "intentQueue", label: "joins and leaves", colour: "accent" },
      { figure: "eventQueue", label: "events", colour: "suspect", isDashed: true },
      { figure: "queryQueue", label: "queries", colour: "soft" },
    ],
  },
  {
    title: "Local health score",
    hint: "lower is better",
    lines: [{ figure: "health", label: "score", colour: "accent", text: healthScoreText }],
  },
];

const HEIGHT_PX = 120;
/**
 * The allowed tick intervals for the time axis, in seconds. They are closely spaced so that even a
 * narrow chart gets several labels.
 */
const TIME_STEPS_S = [
  1, 2, 5, 10, 20, 30, 60, 120, 180, 300, 600, 900, 1_800, 3_600, 7_200, 21_600,
];

export function ChartsPanel({ model }: { readonly model: ClusterModel }): ComponentChild {
  return (
    <section class="charts-panel" aria-labelledby="charts-title">
      <div class="panel-head">
        <h2 id="charts-title">Metrics</h2>
        <p class="soft">since this tab was opened</p>
      </div>
      <div class="charts">
        {CHARTS.map((chart) => (
          <ChartBox key={chart.title} chart={chart} model={model} />
        ))}
      </div>
    </section>
  );
}

interface ChartBoxProps {
  readonly chart: Chart;
  readonly model: ClusterModel;
}

function ChartBox({ chart, model }: ChartBoxProps): ComponentChild {
  const { statsHistory } = model;
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useEffect(() => {
    const element = box.current;
    if (element === null) return undefined;
    const draw = (): void => {
      plot.current?.destroy();
      plot.current = drawChart(element, chart, dataOf(chart, model));
    };
    draw();
    const resized = new ResizeObserver(() => {
      plot.current?.setSize({ width: element.clientWidth, height: HEIGHT_PX });
    });
    resized.observe(element);
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.addEventListener("change", draw);
    return () => {
      resized.disconnect();
      scheme.removeEventListener("change", draw);
      plot.current?.destroy();
    };
  }, [chart, model]);
  const lastSecond = statsHistory.lastSecond;
  useEffect(() => plot.current?.setData(dataOf(chart, model)), [lastSecond, chart, model]);
  return (
    <figure class="panel chart">
      <figcaption>
        <strong>{chart.title}</strong> <span class="soft">{chart.hint}</span>
        <ul>
          {chart.lines.map((line) => (
            <li key={line.figure}>
              <span
                class={`stroke stroke-${line.colour}${line.isDashed === true ? " dashed" : ""}`}
              />
              {line.figure === "messagesPerMinute" &&
                statsHistory.isRatePartial &&
                (statsHistory.latest(line.figure) ?? 0) > 0 &&
                "at least "}
              <Value line={line} value={statsHistory.latest(line.figure)} />
            </li>
          ))}
        </ul>
      </figcaption>
      <div ref={box} class="plot" aria-hidden="true" />
    </figure>
  );
}

function Value(props: { readonly line: Line; readonly value: number | undefined }): ComponentChild {
  const { line, value } = props;
  if (value !== undefined && line.text !== undefined) return <b>{line.text(value)}</b>;
  return (
    <>
      <b>{value === undefined ? "–" : numberText(value)}</b> {line.label}
    </>
  );
}

/** Formats the agent's local health score, where 0 is healthy. Source: Lifeguard §IV-A. */
function healthScoreText(score: number): string {
  return score === 0 ? "0 (healthy)" : `${score} of 7`;
}

function dataOf({ lines }: Chart, { statsHistory }: ClusterModel): uPlot.AlignedData {
  return [statsHistory.times, ...lines.map(({ figure }) => statsHistory.column(figure))];
}

function drawChart(element: HTMLElement, { lines }: Chart, data: uPlot.AlignedData): uPlot {
  const style = getComputedStyle(element);
  const colour = (name: string): string => style.getPropertyValue(`--${name}`).trim();
  const axis = {
    stroke: colour("soft"),
    grid: { stroke: colour("line"), width: 1 },
    ticks: { show: false },
    font: "11px system-ui, sans-serif",
  };
  return new uPlot(
    {
      width: Math.max(100, element.clientWidth),
      height: HEIGHT_PX,
      legend: { show: false },
      cursor: { show: false },
      scales: { y: { range: (_, __, max) => [0, Math.max(4, Math.ceil((max ?? 0) * 1.15))] } },
      axes: [
        {
          ...axis,
          grid: { show: false },
          size: 28,
          gap: 8,
          space: 70,
          incrs: TIME_STEPS_S,
          values: (_, seconds) => seconds.map((second) => clockText(second * 1_000).slice(11)),
        },
        { ...axis, size: 42, space: 30, incrs: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000] },
      ],
      series: [
        {},
        ...lines.map(({ colour: name, isDashed, label }) => ({
          label,
          stroke: colour(name),
          width: 1.75,
          points: { show: false },
          // Draw steps, because the values are discrete counts.
          ...(uPlot.paths.stepped && { paths: uPlot.paths.stepped({ align: 1 }) }),
          ...(isDashed === true && { dash: [5, 4] }),
        })),
      ],
    },
    data,
    element,
  );
}
