import { shortId } from "../io/output.ts";
import { renderTable } from "../io/table.ts";
import type { SwarmSnapshot } from "./snapshot.ts";

export interface DemoIo {
  readonly out: (text: string) => void;
  /** Whether `out` is a terminal where a table can be redrawn. */
  readonly terminal: boolean;
  /** Width of the terminal, in characters. */
  readonly columns: () => number;
  /** Aborted to stop the demo. */
  readonly signal: AbortSignal;
}

/** Shows the state of the demo. A terminal is redrawn; other outputs get one line per change. */
export interface Screen {
  show(snapshot: SwarmSnapshot): void;
  /** Text that is always shown below the table. */
  announce(text: string): void;
  showProblem(text: string): void;
}

export function createScreen(io: DemoIo): Screen {
  return io.terminal ? terminalScreen(io) : lineScreen(io);
}

const CLEAR_TO_END = "\u001b[0J";
const CLEAR_LINE_END = "\u001b[K";

function terminalScreen(io: DemoIo): Screen {
  const parts = { table: "", announcement: "", problem: "" };
  let rowsShown = 0;
  const draw = (changed: Partial<typeof parts>): void => {
    const { table, announcement, problem } = Object.assign(parts, changed);
    const lines = ["", table, announcement, problem].join("\n").trimEnd().split("\n");
    const up = rowsShown > 0 ? `\u001b[${rowsShown}A\r` : "";
    io.out(`${up}${lines.map((line) => line + CLEAR_LINE_END).join("\n")}\n${CLEAR_TO_END}`);
    // A line that is longer than the width of the terminal takes several rows.
    const rows = lines.map(({ length }) => Math.max(1, Math.ceil(length / io.columns())));
    rowsShown = rows.reduce((sum, count) => sum + count);
  };
  return {
    show: (snapshot) => draw({ table: tables(snapshot), problem: "" }),
    announce: (announcement) => draw({ announcement }),
    showProblem: (text) => draw({ problem: `no manager answers: ${text}` }),
  };
}

function lineScreen({ out }: DemoIo): Screen {
  let shown: readonly string[] = [];
  let problem = "";
  return {
    show: ({ nodes, tasks }) => {
      const lines = [
        ...nodes.map(
          ({ name, id, address, role, state }) =>
            `node ${name} ${shortId(id)} ${address} ${role}: ${state}\n`,
        ),
        ...tasks.map(
          ({ name, id, node, state }) =>
            `task ${name} ${shortId(id)}${node && ` on ${node}`}: ${state}\n`,
        ),
      ];
      for (const line of lines) if (!shown.includes(line)) out(line);
      shown = lines;
      problem = "";
    },
    announce: (text) => out(`${text}\n`),
    showProblem: (text) => {
      if (problem !== text) out(`no manager answers: ${text}\n`);
      problem = text;
    },
  };
}

function tables(snapshot: SwarmSnapshot): string {
  const nodes = renderTable(
    ["NODE", "ID", "ADDRESS", "ROLE", "STATE", "PID"],
    snapshot.nodes.map((node) => [
      node.name,
      shortId(node.id),
      node.address,
      node.role,
      node.state,
      String(node.pid ?? ""),
    ]),
  );
  const tasks = renderTable(
    ["TASK", "ID", "NODE", "STATE", "PID"],
    snapshot.tasks.map((task) => [
      task.name,
      shortId(task.id),
      task.node,
      task.state,
      String(task.pid ?? ""),
    ]),
  );
  return `${nodes}\n${tasks}`;
}
