import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "commander";
import type { Client, MeasuredJson, UsageJson } from "@waggle/client";
import { type CliIo, type FormatOptions, print } from "../../io/cli-io.ts";
import { byName, renderLines } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";
import { isProjectChosen, requireStack } from "../project.ts";

interface TopOptions extends FormatOptions {
  readonly stack?: string;
  readonly node?: string;
  readonly tasks: boolean;
  readonly watch: boolean;
}

const REFRESH_MS = 3_000;
const CLEAR_SCREEN = "\u001b[H\u001b[2J";
const BARS = "▁▂▃▄▅▆▇█";
/** The number of samples per character of a plot. */
const POINTS_PER_BAR = 4;
/** The minimum full-scale CPU usage of a plot, so that an idle task looks idle. */
const CPU_SCALE_MIN = 0.1;

/** `top` */
export function addTopCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand("top", "show the CPU and memory usage of services and tasks. 100% is one CPU core")
    .argument("[service]", "only this service, with its tasks")
    .option("--stack <stack>", "only the services of this stack")
    .option("--node <node>", "only the tasks on this node")
    .flag("--tasks", "show each task below its service")
    .flag("-w, --watch", "refresh until Ctrl-C")
    .tableOption()
    .formatOption()
    .clientAction(
      async (client, service: string | undefined, options: TopOptions, command: Command) => {
        const chosen = isProjectChosen(command) ? { stack: await requireStack(command, io) } : {};
        await top(client, service, { ...chosen, ...options }, io);
      },
    );
}

async function top(
  client: Client,
  service: string | undefined,
  options: TopOptions,
  io: CliIo,
): Promise<void> {
  const { stack, node, watch } = options;
  const withTasks = options.tasks || service !== undefined;
  const render = (usage: UsageJson): string =>
    (watch ? CLEAR_SCREEN : "") + renderUsage(usage, withTasks, options);
  while (!io.signal.aborted) {
    const usage = await client.tasks.usage({ service, stack, node, history: true });
    print(usage, render, options, io);
    if (!watch) return;
    await sleep(REFRESH_MS, undefined, { signal: io.signal }).catch(() => undefined);
  }
}

/** A table of the services, with the busiest first. */
export function renderUsage(
  { Services, Tasks, Warnings }: UsageJson,
  withTasks: boolean,
  options?: TableOptions,
): string {
  const busiest = Services.toSorted((a, b) => (b.CPU ?? 0) - (a.CPU ?? 0) || byName(a, b));
  const rows = busiest.flatMap((service) => {
    const { ID, Name, RunningTasks: running, MeasuredTasks: measured } = service;
    const count = measured === running ? `${running}` : `${measured} of ${running}`;
    const own = withTasks ? Tasks.filter(({ ServiceID }) => ServiceID === ID) : [];
    return [
      [Name, count, ...columnsOf(service)],
      ...own.toSorted(byName).map((task) => [`  ${task.Name}`, task.Hostname, ...columnsOf(task)]),
    ];
  });
  const head = ["NAME", withTasks ? "TASKS, NODE" : "TASKS", "CPU", "10 MIN", "MEMORY", "10 MIN"];
  const table = rows.length === 0 ? "No such task is running.\n" : renderTable(head, rows, options);
  return table + renderLines(Warnings);
}

function columnsOf(
  measured: MeasuredJson & { readonly CPULimit?: number; readonly MemoryLimitBytes?: number },
): string[] {
  const { CPU, MemoryBytes, History, CPULimit = 0, MemoryLimitBytes = 0 } = measured;
  const amount = (used: number | null, limit: number, write: (value: number) => string): string =>
    used === null ? "-" : write(used) + (limit > 0 ? ` / ${write(limit)}` : "");
  return [
    amount(CPU, CPULimit, (cpu) => `${(cpu * 100).toFixed(1)}%`),
    plot(History?.CPU ?? [], Math.max(CPULimit, CPU_SCALE_MIN)),
    amount(MemoryBytes, MemoryLimitBytes, (bytes) => `${(bytes / 2 ** 20).toFixed(1)} MiB`),
    plot(History?.MemoryBytes ?? [], Math.max(MemoryLimitBytes, 1)),
  ];
}

/** One bar for the highest of every few points, the newest on the right. */
function plot(points: readonly (number | null)[], scaleMin: number): string {
  const scale = Math.max(scaleMin, ...points.map((point) => point ?? 0));
  let bars = "";
  for (let end = points.length; end > 0; end -= POINTS_PER_BAR) {
    const known = points.slice(Math.max(0, end - POINTS_PER_BAR), end).filter((at) => at !== null);
    const level = Math.round((Math.max(...known) / scale) * (BARS.length - 1));
    bars = (known.length === 0 ? " " : BARS.charAt(level)) + bars;
  }
  return bars;
}
