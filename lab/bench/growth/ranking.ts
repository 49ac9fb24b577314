import type { Cost, Step, Subject } from "./subject.ts";

export const FACTOR = 10;

/** How many times as much a step may cost at the larger size. */
const BOUND = 12;
/** The same for a constant step. Larger heaps and indexes make any work a little slower. */
const CONSTANT_BOUND = 3;

/** A smaller figure counts as this much, because noise would decide its ratio. */
const FLOORS: Cost = { cpuMs: 5, peakBytes: 20e6, bytes: 1_000 };

export interface Comparison {
  readonly subject: Pick<Subject, "name" | "unit" | "size">;
  readonly small: Step;
  readonly large: Step;
}

function growthOf({ small, large }: Comparison, figure: keyof Cost): number {
  return Math.max(large[figure], FLOORS[figure]) / Math.max(small[figure], FLOORS[figure]);
}

/** The share of its bound that the fastest growing figure takes. Above 1, it grows too fast. */
function shareOfBound(comparison: Comparison): number {
  const figures = ["cpuMs", "peakBytes", "bytes"] as const;
  const growth = Math.max(...figures.map((figure) => growthOf(comparison, figure)));
  return growth / (comparison.large.isConstant === true ? CONSTANT_BOUND : BOUND);
}

/** Renders a table with the worst growth first. */
export function renderRanking(comparisons: readonly Comparison[]): string[] {
  const ranked = comparisons.toSorted((a, b) => shareOfBound(b) - shareOfBound(a));
  const header = [
    "step",
    "size",
    "CPU, ms",
    "",
    "peak memory, MB",
    "",
    "bytes, kB",
    "",
    "stall, ms",
    "",
  ];
  const table = [header, ...ranked.map(renderCells)];
  const widths = header.map((_, at) => Math.max(...table.map((cells) => cells[at]!.length)));
  return table.map((cells) =>
    cells
      .map((cell, at) => cell.padEnd(widths[at]!))
      .join("  ")
      .trimEnd(),
  );
}

function renderCells(comparison: Comparison): string[] {
  const { subject, small, large } = comparison;
  const figureCells = (figure: keyof Cost, unit: number): string[] => {
    if (small[figure] === 0 && large[figure] === 0) return ["", ""];
    const values = [small, large].map((step) => (step[figure] / unit).toFixed(1));
    return [values.join(" > "), `x${growthOf(comparison, figure).toFixed(1)}`];
  };
  const fault = large.isConstant === true ? "FOLLOWS THE SIZE" : "GROWS TOO FAST";
  return [
    `${subject.name}: ${small.name}`,
    `${subject.size} > ${FACTOR * subject.size} ${subject.unit}`,
    ...figureCells("cpuMs", 1),
    ...figureCells("peakBytes", 1e6),
    ...figureCells("bytes", 1e3),
    large.stallMs === undefined ? "" : `${small.stallMs} > ${large.stallMs}`,
    shareOfBound(comparison) > 1 ? (large.reason ?? fault) : "",
  ];
}
