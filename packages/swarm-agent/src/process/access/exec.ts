import type { ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readdir, rm } from "node:fs/promises";
import { constants } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { finished, pipeline } from "node:stream/promises";
import { TaskAccessError } from "@waggle/swarm-state";
import type { CommandStreams, ContainerSpec, Exec, ExecCommand, Task } from "@waggle/swarm-state";
import { onAbort, orAborted } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../../clock.ts";
import { textOf } from "../../errors.ts";
import { splitForShell } from "../environment.ts";
import { type Invocation } from "../invocation.ts";
import type { LaunchSpec } from "../launch.ts";
import { EXECS_PER_TASK_MAX } from "../limits.ts";
import type { TaskFiles } from "../task-files.ts";
import { readChildOutput } from "./child-output.ts";
import { EXEC_VARIABLE, killExecs, ensureExecRecordFolder, recordExec } from "./exec-records.ts";
import { startCommand, type StartedCommand, type WantedStreams } from "./start-command.ts";
import { TERMINAL_NAME_FD, inTerminal, readTerminalName, resizeTerminal } from "./terminal.ts";

export interface ExecContext {
  readonly task: Task;
  readonly files: TaskFiles;
  readonly clock: AgentClock;
  /** Resolves the task's command with changes to its spec. @throws TaskAccessError */
  readonly plan: (changes: Partial<ContainerSpec>) => Promise<LaunchSpec>;
  readonly assertRunning: () => Promise<void>;
  /**
   * Aborting it closes the command's streams, and hangs up its terminal. A command without a
   * terminal keeps running.
   */
  readonly signal: AbortSignal;
}

/** Starts a command in a task that is a process. @throws TaskAccessError */
export async function execInProcess(
  context: ExecContext,
  command: ExecCommand,
  input: AsyncIterable<Uint8Array>,
): Promise<Exec> {
  const { files, clock, signal } = context;
  const record = join(files.execs, randomUUID());
  const plain = await planExec(context, command, record);
  const invocation = command.tty ? await inTerminal(plain, command.size) : plain;
  await checkExecLimit(files);
  signal.throwIfAborted();
  const started = await startCommand(invocation, command).catch((cause: unknown) => {
    throw new TaskAccessError("failed", `could not start the command: ${textOf(cause)}`, { cause });
  });
  const streams = connectStreams(started, command, { input, clock, signal, hangsUp: true });
  const exited = waitForExitCode(started.child).finally(() =>
    rm(record, { force: true }).catch(() => undefined),
  );
  await context.assertRunning().catch(async (error: unknown) => {
    // The task ended just before the command began.
    if (error instanceof TaskAccessError) await killExecs(files);
    throw error;
  });
  return { ...streams, exitCode: () => orAborted(exited, signal) };
}

interface StreamOptions extends Pick<ExecContext, "clock" | "signal"> {
  readonly input: AsyncIterable<Uint8Array>;
  /** Whether `signal` also hangs up the terminal. */
  readonly hangsUp: boolean;
}

/** Connects a command's standard streams. Call it before the command can exit. */
export function connectStreams(
  started: StartedCommand,
  wanted: WantedStreams,
  options: StreamOptions,
): CommandStreams {
  const { child, stdin } = started;
  const output = readChildOutput(started, options.clock);
  const terminal = wanted.tty ? readTerminalName(child.stdio[TERMINAL_NAME_FD] as Readable) : "";
  disconnectOnAbort(started, wanted, options);
  // A command need not read all of its input.
  if (wanted.stdin && stdin !== null) pipeline(options.input, stdin).catch(() => undefined);
  return {
    output,
    resize: async (size) => {
      const name = await terminal;
      // After the command exits, its terminal's device name may be reused by another.
      const isRunning = child.exitCode === null && child.signalCode === null;
      if (name !== "" && isRunning) await resizeTerminal(name, size);
    },
  };
}

async function planExec(
  { task, files, plan }: ExecContext,
  { argv, env, user, dir, privileged }: ExecCommand,
  record: string,
): Promise<Invocation> {
  if (privileged) {
    throw new TaskAccessError(
      "unimplemented",
      "--privileged is not supported for a process: use --user root",
    );
  }
  if ([...argv, ...env, user, dir].some((text) => text.includes("\0"))) {
    throw new TaskAccessError("invalid-argument", "a command cannot contain a zero byte");
  }
  const planned = await plan({
    command: argv.slice(0, 1),
    env: [...task.spec.container.env, ...env],
    ...(user === "" ? {} : { user }),
    ...(dir === "" ? {} : { dir }),
  });
  const environment = { ...planned.environment };
  // Restore the literal values: `plan` expands placeholders, but exec variables must not be
  // expanded.
  for (const entry of env) {
    const at = entry.indexOf("=");
    if (at > 0) environment[entry.slice(0, at)] = entry.slice(at + 1);
  }
  const { shell, prefix } = splitForShell({ ...environment, [EXEC_VARIABLE]: files.directory });
  return {
    argv: [...recordExec(record), ...planned.enter, ...prefix, ...planned.argv, ...argv.slice(1)],
    env: shell,
    cwd: planned.cwd,
    uid: planned.uid,
  };
}

async function checkExecLimit(files: TaskFiles): Promise<void> {
  await ensureExecRecordFolder(files);
  if ((await readdir(files.execs)).length < EXECS_PER_TASK_MAX) return;
  const message = `${EXECS_PER_TASK_MAX} commands already run in this task: end one of them`;
  throw new TaskAccessError("unavailable", message);
}

/** Resolves to the exit code, or to 128 plus the signal number, as in a shell. Never rejects. */
function waitForExitCode(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.once("exit", (code, signal) =>
      resolve(code ?? 128 + constants.signals[signal ?? "SIGKILL"]),
    );
    // A signal could not be sent. The command runs on.
    child.on("error", () => undefined);
  });
}

function disconnectOnAbort(
  started: StartedCommand,
  { tty, stdin, stdout, stderr }: WantedStreams,
  { signal, hangsUp }: StreamOptions,
): void {
  const { child } = started;
  const streams = [started.stdin, started.stdout, started.stderr].filter(
    (stream) => stream !== null,
  );
  const release = onAbort(signal, () => {
    for (const stream of [...streams, child.stdio[TERMINAL_NAME_FD]]) stream?.destroy();
    child.unref();
    // Killing script(1), which owns the pseudo-terminal, hangs it up.
    if (hangsUp && tty && (stdin || stdout || stderr)) child.kill("SIGKILL");
  });
  const ends = [once(child, "close"), ...streams.map((stream) => finished(stream))];
  void Promise.allSettled(ends).then(release);
}
