import * as z from "zod";
import type { CliIo } from "../cli/context.ts";
import type { EngineClient } from "../cli/engine-client.ts";
import { type Format, renderJson, renderTable } from "../cli/output.ts";
import { PLAN_ROWS_MAX } from "../limits.ts";
import { findingSchema, renderFindings } from "./findings.ts";

const tasks = z.array(
  z.looseObject({
    Name: z.string(),
    Node: z.looseObject({ Hostname: z.string() }).optional(),
    Reason: z.string().optional(),
  }),
);

const planSchema = z.looseObject({
  Summary: z.string(),
  Counts: z.object({ Start: z.number(), Stop: z.number(), Pending: z.number() }),
  Start: tasks,
  Stop: tasks,
  Pending: tasks,
  Problems: z.array(findingSchema),
  Notes: z.array(z.string()),
});

/** Asks a manager what a change would do, and prints the answer. */
export async function printPlan(
  client: EngineClient,
  request: object,
  format: Format,
  io: Pick<CliIo, "out">,
): Promise<void> {
  const plan = await client.post("/swarm/plan", request, planSchema);
  io.out(format === "json" ? renderJson(plan) : renderPlan(plan));
}

function renderPlan(plan: z.output<typeof planSchema>): string {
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
