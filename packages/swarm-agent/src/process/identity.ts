import { existsSync } from "node:fs";
import { PROGRAM_TIMEOUT_MS } from "../limits.ts";
import { readBootId, readProcNow } from "../system/processes.ts";
import { ProgramError, runProgram } from "../system/run-program.ts";

/**
 * Identifies a process by pid and start time. The system reuses pids, but not this pair, until the
 * next boot.
 */
export interface ProcessIdentity {
  readonly pid: number;
  /** On Linux clock ticks since boot, elsewhere the output of `ps`. Only compared as text. */
  readonly startedAt: string;
}

const PS_TIME_ZONE = "UTC0";

/**
 * A shell command that puts the shell's start time into `waggle_start`. The output of `ps` must not
 * depend on the time zone, the language or the `PATH` of a task. It has no single quotes, so that
 * it can stand between them.
 */
export const READ_START_TIME: string =
  'if { IFS= read -r waggle_start <"/proc/$$/stat"; } 2>/dev/null; then :; else ' +
  `waggle_start=$(/usr/bin/env -i PATH="$PATH:/bin:/usr/bin" TZ=${PS_TIME_ZONE} ps -o lstart= -p $$); fi`;

/** Reads the processes of this machine. */
export interface ProcessTable {
  /** Whether this process is alive. False for a zombie. */
  isAlive(identity: ProcessIdentity): Promise<boolean>;
  /** Parses the line `PID START`, written by the task's shell. `undefined` if it is malformed. */
  parseIdentity(line: string): ProcessIdentity | undefined;
  /** An id that changes with each boot. Empty if the system has none. */
  bootId(): Promise<string>;
}

/** Creates the process table of this machine: from `/proc` if available, else with `ps`. */
export function createProcessTable(
  source: "proc" | "ps" = existsSync("/proc/self/stat") ? "proc" : "ps",
): ProcessTable {
  return source === "proc" ? procTable : psTable;
}

const procTable: ProcessTable = {
  isAlive: ({ pid, startedAt }) =>
    new Promise((resolve) => {
      const found = parseStat(readProcNow(pid, "stat"));
      resolve(found?.startedAt === startedAt && found.state !== "Z" && found.state !== "X");
    }),
  parseIdentity: (line) => {
    const parsed = splitLine(line);
    const stat = parsed === undefined ? undefined : parseStat(parsed.rest);
    if (parsed === undefined || stat === undefined) return undefined;
    return { pid: parsed.pid, startedAt: stat.startedAt };
  },
  bootId: readBootId,
};

const psTable: ProcessTable = {
  isAlive: async (identity) =>
    (await psShows(identity, { PATH: process.env["PATH"], TZ: PS_TIME_ZONE })) ||
    // Records from before 0.2.0 have the local time.
    psShows(identity, process.env),
  parseIdentity: (line) => {
    const parsed = splitLine(line);
    if (parsed === undefined || parsed.rest === "") return undefined;
    return { pid: parsed.pid, startedAt: parsed.rest.split(/\s+/).join(" ") };
  },
  bootId: () => Promise.resolve(""),
};

async function psShows(
  { pid, startedAt }: ProcessIdentity,
  env: NodeJS.ProcessEnv,
): Promise<boolean> {
  try {
    const args = ["-o", "stat=", "-o", "lstart=", "-p", `${pid}`];
    const line = await runProgram("ps", args, { env, timeoutMs: PROGRAM_TIMEOUT_MS });
    const [state = "", ...rest] = line.trim().split(/\s+/);
    return !state.startsWith("Z") && rest.join(" ") === startedAt;
  } catch (error) {
    // Exit code 1: the process does not exist. Other errors say nothing about it.
    if (error instanceof ProgramError && error.exitCode === 1) return false;
    throw error;
  }
}

function splitLine(line: string): { readonly pid: number; readonly rest: string } | undefined {
  const match = /^(\d{1,10}) (.*)$/.exec(line);
  if (match === null) return undefined;
  const pid = Number(match[1]);
  // As the target of a signal, 0 and -1 mean many processes, not one.
  return pid > 1 ? { pid, rest: (match[2] ?? "").trim() } : undefined;
}

/**
 * The fields of `/proc/PID/stat` from the third on. The name in field 2 may contain spaces and
 * parentheses.
 */
export function statFields(line: string): string[] {
  return line
    .slice(line.lastIndexOf(")") + 1)
    .trim()
    .split(" ");
}

/** Fields 3 (state) and 22 (start time). */
function parseStat(
  line: string,
): { readonly state: string; readonly startedAt: string } | undefined {
  const fields = statFields(line);
  const [state] = fields;
  const startedAt = fields[19];
  if (state === undefined || startedAt === undefined || !/^\d+$/.test(startedAt)) return undefined;
  return { state, startedAt };
}
