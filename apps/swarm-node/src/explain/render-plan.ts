import type { PlanJson } from "@waggle/client";
import { renderTable } from "../cli/output.ts";
import { PLAN_ROWS_MAX } from "../limits.ts";
import { renderFindings } from "./render-findings.ts";

export function renderPlan(plan: PlanJson): string {
  const rows: string[][] = [];
  for (const list of ["Stop", "Start", "Pending"] as const) {
    const effect = list.toLowerCase();
    for (const task of plan[list].slice(0, PLAN_ROWS_MAX))
      rows.push([effect, task.Name, task.Node?.Hostname ?? "", task.Reason ?? ""]);
    const more = plan.Counts[list] - PLAN_ROWS_MAX;
    if (more > 0) rows.push([effect, `and ${more} more`, "", ""]);
  }
  const table =
    rows.length === 0 ? "" : `\n${renderTable(["EFFECT", "TASK", "NODE", "REASON"], rows)}`;
  const notes = [...plan.Notes, "Nothing was changed."].join("\n");
  return `${plan.Summary}\n${table}${renderFindings(plan.Problems)}\n${notes}\n`;
}
