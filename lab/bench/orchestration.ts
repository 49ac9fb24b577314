import { BASELINE } from "@waggle/local-swarm/testing";
import {
  measurePlanning,
  type PlanningFigures,
} from "../../packages/swarm-manager/benchmarks/measure-planning.ts";
import type { PartOptions, Report } from "./figures.ts";
import {
  type ApiFigures,
  compareLabels,
  CROWD,
  type LabelRates,
  measureApi,
} from "./orchestration/api-figures.ts";

const TASK_COUNTS = [1_000, 10_000, 100_000];
const TASKS_PER_SERVICE = 100;
const CLIENTS = 16;
const SERVICE_COUNTS = [CLIENTS, 10_000];
const REQUESTS_FOR_MS = 3_000;

/**
 * Measures how the cost of a change depends on the size of the swarm. Ignores `rounds`: each figure
 * is a mean already.
 */
export async function measureOrchestration({ say, isQuick }: PartOptions): Promise<Report> {
  const tasks = isQuick ? [1_000] : TASK_COUNTS;
  const services = isQuick ? [CLIENTS] : SERVICE_COUNTS;
  const planning: PlanningFigures[] = [];
  for (const count of tasks) {
    say(`planning beside ${count} tasks`);
    planning.push(await measurePlanning(count, { tasksPerService: TASKS_PER_SERVICE }));
  }
  const most = Math.max(...tasks);
  say(`planning beside one service with ${most} tasks`);
  planning.push(await measurePlanning(most, { tasksPerService: most }));
  const load = { clients: CLIENTS, forMs: isQuick ? 100 : REQUESTS_FOR_MS, say };
  const api = await measureApi(services, load);
  say(`label changes, in turns with managers of ${BASELINE.release}`);
  const labels = await compareLabels(Math.max(...services), load);
  const rows = [...planningRows(planning), "", ...apiRows(api), "", ...labelRows(labels)];
  return { rows, json: { planning, api, labels } };
}

function labelRows({ services, present, earlier }: LabelRates): readonly string[] {
  return [
    columns(`beside ${services.toLocaleString("en")} services`, [
      "present",
      BASELINE.release,
      "ratio",
    ]),
    columns("service read and label changed, per second", [
      present.toFixed(0),
      earlier.toFixed(0),
      (present / earlier).toFixed(2),
    ]),
  ];
}

function planningRows(all: readonly PlanningFigures[]): readonly string[] {
  const line = (name: string, value: (figures: PlanningFigures) => string): string =>
    columns(name, all.map(value));
  return [
    columns(
      "tasks in the swarm",
      all.map(({ tasks }) => tasks.toLocaleString("en")),
    ),
    line("tasks per service", (one) => one.tasksPerService.toLocaleString("en")),
    line("one replica more, CPU time of the planners", (one) => ms(one.oneReplicaMore.sum)),
    line("one replica less", (one) => ms(one.oneReplicaLess.sum)),
    line("one task failed", (one) => ms(one.oneTaskFailed.sum)),
    line("one node with 100 tasks drained", (one) => ms(one.oneNodeDrained.sum)),
    line("a page of 100 tasks read", (one) => ms(one.lists.pageMs)),
    line("tasks filtered by desired state", (one) => ms(one.lists.filteredMs)),
    line("all tasks read; longest pause", (one) => ms(one.lists.allPauseMs)),
    line("a snapshot restored; longest pause", (one) => ms(one.restorePauseMs)),
    line("all tasks placed", (one) => `${(one.placedMs / 1000).toFixed(1)} s`),
    line("all tasks reported as running", (one) => `${(one.reportedMs / 1000).toFixed(1)} s`),
    line("memory per task", (one) => `${(one.bytesPerTask / 1000).toFixed(1)} KB`),
    line("longest pause of the event loop", (one) => ms(one.longestHoldMs)),
  ];
}

function apiRows(all: readonly ApiFigures[]): readonly string[] {
  const line = (name: string, value: (figures: ApiFigures) => number): string =>
    columns(
      name,
      all.map((one) => value(one).toFixed(0)),
    );
  return [
    columns(
      `services in the swarm; ${CLIENTS} clients`,
      all.map(({ services }) => services.toLocaleString("en")),
    ),
    line("service read and label changed, per second", (one) => one.serviceLabels),
    line("node read and label changed, per second", (one) => one.nodeLabels),
    line("new configs, per second", (one) => one.configs),
    line("reads of one service by name, per second", (one) => one.reads),
    line("lists filtered to one service, per second", (one) => one.filteredLists),
    line(`new configs with ${CROWD} clients, per second`, (one) => one.crowd),
    line("longest pause of the leader, ms", (one) => one.longestPauseMs),
    line("elections", (one) => one.elections),
  ];
}

function ms(value: number): string {
  return `${value.toFixed(value < 10 ? 2 : 0)} ms`;
}

function columns(name: string, values: readonly string[]): string {
  return `${name.padEnd(44)}${values.map((value) => value.padStart(12)).join("")}`;
}
