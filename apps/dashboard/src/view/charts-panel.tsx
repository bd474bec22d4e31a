/** Charts of the statistics since the page was opened: members, queues, health. */
import type { ComponentChild } from "preact";
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import type { ClusterModel } from "../model/cluster-model.ts";
import type { FigureName } from "../model/figure-history.ts";
import { clockText, numberText } from "../model/time-text.ts";

interface Line {
  readonly figure: FigureName;
  readonly label: string;
  /** A colour from the style sheet. */
  readonly colour: string;
  readonly isDashed?: boolean;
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
      { figure: "alive", label: "alive", colour: "accent" },
      { figure: "failed", label: "failed", colour: "failed", isDashed: true },
    ],
  },
  {
    title: "Events and queries",
    hint: "in the last minute",
    lines: [{ figure: "messagesPerMinute", label: "a minute", colour: "accent" }],
  },
  {
    title: "Waiting to be sent",
    hint: "by this agent",
    lines: [
      { figure: "intentQueue", label: "joins and leaves", colour: "accent" },
      { figure: "eventQueue", label: "events", colour: "suspect", isDashed: true },
      { figure: "queryQueue", label: "queries", colour: "soft" },
    ],
  },
  {
    title: "Health of this agent",
    hint: "0 is best",
    lines: [{ figure: "health", label: "of 7", colour: "accent" }],
  },
];

const HEIGHT_PX = 120;
/** Steps of the time axis. They are close together, so that a narrow chart still has several labels. */
const TIME_STEPS_S = [
  1, 2, 5, 10, 20, 30, 60, 120, 180, 300, 600, 900, 1_800, 3_600, 7_200, 21_600,
];

export function ChartsPanel({ model }: { readonly model: ClusterModel }): ComponentChild {
  return (
    <section class="charts-panel" aria-labelledby="charts-title">
      <div class="panel-head">
        <h2 id="charts-title">Over time</h2>
        <p class="soft">since this page was opened</p>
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
  const { figureHistory } = model;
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
  const lastSecond = figureHistory.times.at(-1);
  useEffect(() => plot.current?.setData(dataOf(chart, model)), [lastSecond, chart, model]);
  return (
    <figure class="panel chart">
      <figcaption>
        <strong>{chart.title}</strong> <span class="soft">{chart.hint}</span>
        <ul>
          {chart.lines.map(({ colour, figure, isDashed, label }) => (
            <li key={figure}>
              <span class={`stroke stroke-${colour}${isDashed === true ? " dashed" : ""}`} />
              <b>{valueText(figureHistory.latest(figure))}</b> {label}
            </li>
          ))}
        </ul>
      </figcaption>
      <div ref={box} class="plot" aria-hidden="true" />
    </figure>
  );
}

function valueText(value: number | undefined): string {
  return value === undefined ? "–" : numberText(value);
}

function dataOf({ lines }: Chart, { figureHistory }: ClusterModel): uPlot.AlignedData {
  return [
    [...figureHistory.times],
    ...lines.map(({ figure }) => [...figureHistory.column(figure)]),
  ] as uPlot.AlignedData;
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
      scales: { y: { range: (_, __, most) => [0, Math.max(4, Math.ceil((most ?? 0) * 1.15))] } },
      axes: [
        {
          ...axis,
          grid: { show: false },
          size: 24,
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
          spanGaps: true,
          ...(isDashed === true && { dash: [5, 4] }),
        })),
      ],
    },
    data,
    element,
  );
}
