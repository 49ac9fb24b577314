import type { MeasuredJson, ServiceUsageJson, TaskUsageJson } from "@waggle/client";
import type { Node, Task, TaskUsage, UsagePoint } from "@waggle/swarm-state";
import { groupBy, hostnameOf, STACK_LABEL, taskName } from "@waggle/swarm-state/internal";

type Measurements = Omit<TaskUsage, "taskId">;

/** Writes the measurements of tasks, and their sums by service. */
export function writeUsage(
  tasks: readonly Task[],
  nodes: ReadonlyMap<string, Node>,
  measured: ReadonlyMap<string, Measurements>,
  withHistory: boolean,
): { readonly Services: ServiceUsageJson[]; readonly Tasks: TaskUsageJson[] } {
  const write = (of: readonly Task[]): MeasuredJson =>
    writeSum(
      of.flatMap(({ id }) => measured.get(id) ?? []),
      withHistory,
    );
  const Services = [...groupBy(tasks, ({ serviceId }) => serviceId)].map(([ID, all]) => ({
    ID,
    Name: all[0].service.name,
    Stack: all[0].service.labels[STACK_LABEL] ?? "",
    RunningTasks: all.filter(isRunning).length,
    MeasuredTasks: all.filter((task) => isRunning(task) && measured.get(task.id)?.current).length,
    ...write(all),
  }));
  const Tasks = tasks.filter(isRunning).map((task) => {
    const node = nodes.get(task.nodeId);
    const { nanoCpus, memoryBytes } = task.spec.limits;
    return {
      ID: task.id,
      Name: taskName(task).replace(`.${task.id}`, ""),
      ServiceID: task.serviceId,
      NodeID: task.nodeId,
      Hostname: node === undefined ? "" : hostnameOf(node),
      CPULimit: nanoCpus / 1e9,
      MemoryLimitBytes: memoryBytes,
      ...write([task]),
    };
  });
  return { Services, Tasks };
}

/**
 * Whether the task's process is running. This includes `starting`, the state of a task that has not
 * passed its health check yet.
 */
export function isRunning({ status }: Task): boolean {
  return status.state === "starting" || status.state === "running";
}

function writeSum(all: readonly Measurements[], withHistory: boolean): MeasuredJson {
  const now = sum(all.map(({ current }) => current));
  const current = { CPU: now?.cpu ?? null, MemoryBytes: now?.memoryBytes ?? null };
  if (!withHistory) return current;
  // The histories are aligned at their ends, so the clocks of the nodes do not matter.
  const length = Math.max(0, ...all.map(({ history }) => history.length));
  const points = Array.from({ length }, (_, at) =>
    sum(all.map(({ history }) => history.at(at - length) ?? null)),
  );
  const History = {
    CPU: points.map((point) => point?.cpu ?? null),
    MemoryBytes: points.map((point) => point?.memoryBytes ?? null),
  };
  return { ...current, History };
}

function sum(points: readonly (UsagePoint | null)[]): UsagePoint | undefined {
  const known = points.filter((point) => point !== null);
  if (known.length === 0) return undefined;
  return {
    cpu: Math.round(known.reduce((total, { cpu }) => total + cpu, 0) * 1e4) / 1e4,
    memoryBytes: known.reduce((total, { memoryBytes }) => total + memoryBytes, 0),
  };
}
