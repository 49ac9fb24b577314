import { type AgentClock, monotonicMs } from "../../clock.ts";
import { at, numberAt, textAt } from "../engine/json.ts";
import { PULL_PROGRESS_INTERVAL_MS } from "../limits.ts";

const MEGABYTE = 1_000_000;

/** Sums up the progress of all layers from the lines of a pull, and reports it every few seconds. */
export function createReporter(
  clock: AgentClock,
  report: (text: string) => void,
): (line: unknown) => void {
  const layers = new Map<string, { done: number; total: number }>();
  const megabytes = (part: "done" | "total"): number =>
    Math.ceil([...layers.values()].reduce((sum, layer) => sum + layer[part], 0) / MEGABYTE);
  let reportedAtMs = -Infinity;
  return (line) => {
    const [id, status] = [textAt(line, "id"), textAt(line, "status")];
    const known = layers.get(id);
    if (status === "Downloading") {
      const detail = at(line, "progressDetail");
      layers.set(id, { done: numberAt(detail, "current"), total: numberAt(detail, "total") });
    } else if (known !== undefined) layers.set(id, { ...known, done: known.total });
    if (monotonicMs(clock) - reportedAtMs < PULL_PROGRESS_INTERVAL_MS) return;
    reportedAtMs = monotonicMs(clock);
    const total = megabytes("total");
    report(total === 0 ? "" : `: ${megabytes("done")} of ${total} MB`);
  };
}
