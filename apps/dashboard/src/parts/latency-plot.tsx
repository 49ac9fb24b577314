import type { SeriesJson } from "@waggle/client";
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import type { ManagerJson } from "../data/measurements.ts";
import { formatTime } from "../format.ts";

const HEIGHT = 170;
// These have enough contrast on dark and on light.
const COLOURS = ["#3b82f6", "#d97706", "#0d9f6e", "#c05bd8", "#e5484d", "#0e9bb5", "#8a8f2a"];
const AXIS = { stroke: "#7d8694", grid: { stroke: "#7d869426", width: 1 }, ticks: { show: false } };

interface PlotProps {
  readonly managers: readonly ManagerJson[];
  readonly kind: "Commit" | "Apply" | "Sync";
}

/** The mean latency of each manager over time. The list below it has the same in words. */
export function LatencyPlot({ managers, kind }: PlotProps) {
  const lines = managers.flatMap(({ Hostname: name, Raft: raft }, index) => {
    if (raft === null) return [];
    const { Start: start, Step: step, [kind]: series } = raft.Latency;
    const times = series.Mean.map((_, at) => (start + at * step) / 1000);
    return [{ name, colour: COLOURS[index % COLOURS.length] ?? "", times, series }];
  });
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useEffect(() => {
    const element = box.current;
    if (element === null) return undefined;
    const size = () => ({ width: element.clientWidth, height: HEIGHT });
    const chart = new uPlot(
      { ...size(), ...plotOptions(lines.map(({ colour }) => colour)) },
      undefined,
      element,
    );
    plot.current = chart;
    const observer = new ResizeObserver(() => chart.setSize(size()));
    observer.observe(element);
    return () => {
      observer.disconnect();
      chart.destroy();
    };
  }, [lines.map(({ colour }) => colour).join()]);
  useEffect(() => {
    if (lines.length === 0) return;
    plot.current?.setData(uPlot.join(lines.map(({ times, series }) => [times, [...series.Mean]])));
  }, [managers]);
  return (
    <>
      <div ref={box} class="plot" aria-hidden="true" />
      <ul class="legend">
        {lines.map(({ name, colour, series }) => (
          <li key={colour + name}>
            <span class="service-link" style={{ "--colour": colour }}>
              {name}
            </span>
            <span class="muted">{summary(series)}</span>
          </li>
        ))}
      </ul>
    </>
  );
}

function plotOptions(colours: readonly string[]): Omit<uPlot.Options, "width" | "height"> {
  return {
    legend: { show: false },
    cursor: { show: false },
    scales: { y: { range: (_plot, _min, max) => [0, (max || 1) * 1.1] } },
    series: [
      {},
      ...colours.map((stroke) => ({
        stroke,
        width: 1.5,
        points: { show: true, size: 4, fill: stroke },
      })),
    ],
    axes: [
      {
        ...AXIS,
        size: 28,
        values: (_plot, times) => times.map((time) => formatTime(time * 1000).slice(0, 5)),
      },
      { ...AXIS, size: 60, values: (_plot, values) => values.map(formatMs) },
    ],
  };
}

function summary({ Mean: means, Max: maxima }: SeriesJson): string {
  const last = means.findLast((mean) => mean !== null);
  if (typeof last !== "number") return "nothing measured";
  return `last ${formatMs(last)}, worst ${formatMs(Math.max(...maxima.map((max) => max ?? 0)))}`;
}

function formatMs(ms: number): string {
  return `${Number(ms.toPrecision(ms < 100 ? 2 : 3))} ms`;
}
