import { BASELINE, buildBaseline } from "@waggle/local-swarm/testing";
import { type PartOptions, type Report, seconds } from "./figures.ts";
import {
  type FleetFigures,
  type GrowthCost,
  measureFleetOf,
  measureGrowth,
} from "./orchestration/fleet-figures.ts";
import type { StepCost } from "./orchestration/steps.ts";

const AGENTS = 5_000;
const TASKS_PER_AGENT = 20;

export function missingForFleet(): string | undefined {
  return process.platform === "linux" ? undefined : "it needs Linux";
}

/**
 * Measures three managers with many agents and tasks, and the joins and tasks of the baseline
 * too. Ignores `rounds`.
 */
export async function measureFleet({ say, isQuick, agents }: PartOptions): Promise<Report> {
  agents ??= isQuick ? 20 : AGENTS;
  const tasks = agents * TASKS_PER_AGENT;
  say(`three managers, ${agents} agents, ${tasks} tasks`);
  const load = isQuick
    ? { writes: 20, watchMs: 1_000 }
    : { writes: 12_000, watchMs: Math.max(10_000, (60_000 * agents) / AGENTS) };
  const fleet = await measureFleetOf(agents, { tasks, ...load, say });
  say(`the same with managers of ${BASELINE.release}`);
  const earlier = await measureGrowth(await buildBaseline(), agents, { tasks, say });
  return {
    rows: [...rowsOf(fleet, earlier), "", ...ratioRows(fleet.steps, earlier)],
    json: { fleet, earlierFleet: earlier },
  };
}

function ratioRows(present: GrowthCost, earlier: GrowthCost): readonly string[] {
  const line = (name: string, step: keyof GrowthCost): string => {
    const [now, before] = [present, earlier].map((cost) =>
      cost[step].cpuMs.managers.reduce((sum, ms) => sum + ms),
    ) as [number, number];
    return columns(name, [seconds(now), seconds(before), (now / before).toFixed(2)]);
  };
  return [
    columns("CPU of all managers", ["present", BASELINE.release, "ratio"]),
    line("joins", "joining"),
    line("tasks", "starting"),
  ];
}

function rowsOf(
  { agents, tasks, steps, ...fleet }: FleetFigures,
  earlier: GrowthCost,
): readonly string[] {
  const step = (name: string, { elapsedMs, pauseMs, cpuMs }: StepCost): string =>
    columns(name, [
      seconds(elapsedMs),
      `${pauseMs} ms`,
      ...[cpuMs.agents, ...cpuMs.managers].map(seconds),
    ]);
  const cpu = ["agents", "leader", "follower", "follower"].map((name) => `CPU ${name}`);
  return [
    columns(`${agents} agents, ${tasks} tasks`, ["time", "longest pause", ...cpu]),
    step("all agents join", steps.joining),
    step("all tasks are created and run", steps.starting),
    step("writes, with a snapshot", steps.writing),
    step("the leader is killed; the time after", steps.takingOver),
    step(`${BASELINE.release}: all agents join`, earlier.joining),
    step(`${BASELINE.release}: all tasks`, earlier.starting),
    columns("slowest of the writes", [seconds(fleet.slowestWriteMs)]),
    columns("elections before the kill", [String(fleet.elections)]),
    columns("leader killed → next write", [seconds(fleet.nextWriteMs)]),
    columns("tasks replaced after that", [String(fleet.newTasks)]),
    columns("sessions opened after that", [String(fleet.newSessions)]),
  ];
}

function columns(name: string, values: readonly string[]): string {
  return `${name.padEnd(38)}${values.map((value) => value.padStart(14)).join("")}`;
}
