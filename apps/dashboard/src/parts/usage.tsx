import type { MeasuredJson, UsageJson } from "@waggle/client";
import { endpoints, type QueryValues } from "@waggle/client/internal/endpoints";
import { nowMs } from "../data/clock.ts";
import { apiUrl } from "../data/endpoints.ts";
import { type LoadResult, useJson } from "../data/use-json.ts";
import { formatBytes } from "../format.ts";
import { ErrorText, Panel, Stat } from "./basics.tsx";

/** The points of a full history. A shorter one begins further to the right. */
const POINTS = 60;

/**
 * The plotted metrics. `least` is the minimum top of the y axis, so that an idle task's noise stays
 * flat.
 */
const MEASURES = {
  CPU: {
    label: "CPU",
    least: 0.05,
    format: (cpu: number) => `${(cpu * 100).toFixed(cpu < 0.1 ? 1 : 0)}%`,
  },
  MemoryBytes: { label: "Memory", least: 2 ** 20, format: formatBytes },
};
type Measure = keyof typeof MEASURES;

/** Measures every few seconds. `selection` is the query of `GET /usage`. */
export function useUsage(selection: QueryValues<typeof endpoints.getUsage>): LoadResult<UsageJson> {
  return useJson(apiUrl(endpoints.getUsage, { query: selection }), nowMs.value);
}

/** Two columns for a table of tasks or services. None if nothing was measured. */
export function usageColumns(measured: readonly (MeasuredJson & { readonly ID: string })[] = []) {
  const byId = new Map(measured.map((each) => [each.ID, each]));
  const cell = (measure: Measure, id: string) => {
    const { [measure]: value = null, History: history } = byId.get(id) ?? {};
    if (value === null) return undefined;
    return (
      <span class="usage">
        {history && <Plot measure={measure} points={history[measure]} />}
        <span>{MEASURES[measure].format(value)}</span>
      </span>
    );
  };
  return {
    CPU: ({ id }: { readonly id: string }) => cell("CPU", id),
    Memory: ({ id }: { readonly id: string }) => cell("MemoryBytes", id),
  };
}

/** The last ten minutes of one task or service. */
export function UsagePanel(props: {
  readonly usage: LoadResult<UsageJson>;
  readonly measured: MeasuredJson | undefined;
  readonly limits?: Readonly<Record<Measure, number>> | undefined;
}) {
  const { usage, measured, limits } = props;
  const warnings = usage.data?.Warnings ?? [];
  const isMeasured = [measured?.MemoryBytes, ...(measured?.History?.MemoryBytes ?? [])].some(
    Boolean,
  );
  if (!isMeasured && usage.error === undefined && warnings.length === 0) return null;
  return (
    <Panel title="Last 10 minutes">
      <ErrorText error={usage.error} />
      <dl class="usages">
        {measured &&
          (["CPU", "MemoryBytes"] as const).map((measure) => {
            const { label, format } = MEASURES[measure];
            const [value, limit = 0] = [measured[measure], limits?.[measure]];
            const points = measured.History?.[measure] ?? [];
            return (
              <Stat key={measure} label={label}>
                {value === null ? "–" : format(value)}{" "}
                <small>
                  {limit > 0 && `of ${format(limit)}, `}peak{" "}
                  {format(Math.max(value ?? 0, peakOf(points)))}
                </small>
                <Plot measure={measure} points={points} />
              </Stat>
            );
          })}
      </dl>
      {warnings.length > 0 && <p class="notice warn">{warnings.join(" ")}</p>}
    </Panel>
  );
}

type Points = readonly (number | null)[];

function peakOf(points: Points): number {
  return Math.max(0, ...points.map((point) => point ?? 0));
}

/** An area chart whose axis starts at zero. Gaps in the data break the line. */
function Plot({ measure, points }: { readonly measure: Measure; readonly points: Points }) {
  const top = Math.max(MEASURES[measure].least, peakOf(points)) * 1.15;
  const start = Math.max(0, POINTS - points.length);
  let [line, area] = ["", ""];
  for (const [at, point] of points.entries()) {
    if (point === null) continue;
    const [x, y] = [start + at, (1 - point / top).toFixed(3)];
    const [isFirst, isLast] = [at - 1, at + 1].map((other) => (points[other] ?? null) === null);
    line += `${isFirst ? `M${x} ${y}` : ""}L${x + 1} ${y}`;
    area += `${isFirst ? `M${x} 1V${y}` : ""}L${x + 1} ${y}${isLast ? "V1" : ""}`;
  }
  return (
    <svg
      class={`spark ${measure}`}
      viewBox={`0 0 ${start + points.length} 1`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      <path d={area} />
      <path d={line} />
    </svg>
  );
}
