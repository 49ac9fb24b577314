import type { Task } from "@waggle/swarm-state";
import { byAge } from "../planner/replicas.ts";
import { namedNode, namedTask } from "../rules/words.ts";
import { type ExplainContext, ranked } from "./context.ts";
import type { Explanation, Finding } from "./explanation.ts";
import { topicsOf } from "./task-findings.ts";

export async function explainTask(context: ExplainContext, task: Task): Promise<Explanation> {
  const { view } = context;
  const history = [...view.tasksOfReplica(task)].sort(byAge);
  const findings: Finding[] = [];
  for (const topic of topicsOf(context, task, history)) findings.push(await topic.explain());
  const where = task.nodeId === "" ? "" : ` on ${namedNode(view, task.nodeId).name}`;
  return {
    ...namedTask(view, task),
    summary: `State ${task.status.state}${where}, desired state ${task.desiredState}.`,
    findings: ranked(findings),
  };
}
