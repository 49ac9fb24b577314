import type { StackChangeJson, StackPlanJson } from "@waggle/client";
import { counted, oneLine } from "../io/output.ts";

const SIGNS = { create: "+", update: "~", remove: "-", run: ">" } as const;

/** One line for each object that changes, with its differences below it. */
export function renderPlan(name: string, { Changes: changes }: StackPlanJson): string {
  if (changes.length === 0) return `No changes: the stack ${name} is up to date.\n`;
  const restarts = changes.reduce((sum, change) => sum + change.Restarts, 0);
  const lines = [
    `Plan for the stack ${name}:`,
    ...changes.flatMap(linesOf),
    `${counted(changes.length, "change")}; ${restarts === 0 ? "nothing restarts" : counted(restarts, "task restarts", "tasks restart")}.`,
  ];
  return lines.map((line) => `${oneLine(line)}\n`).join("");
}

function linesOf({ Action, Kind, Name, Details, Restarts }: StackChangeJson): string[] {
  const restarts = Restarts === 0 ? "" : ` (restarts ${counted(Restarts, "task")})`;
  return [
    `  ${SIGNS[Action]} ${Action} ${Kind} ${Name}${restarts}`,
    ...Details.map((detail) => `      ${detail}`),
  ];
}
