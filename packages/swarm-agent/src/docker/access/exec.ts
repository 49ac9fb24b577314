import type { Socket } from "node:net";
import { Readable } from "node:stream";
import type { Exec, ExecCommand, ExecOutput, TerminalSize } from "@waggle/swarm-state";
import { Backoff, onAbort, sleep } from "@waggle/swarm-state/internal";
import { at, numberAt, textAt } from "../../base/json.ts";
import type { AgentClock } from "../../clock.ts";
import type { EngineClient } from "../engine/client.ts";
import { framedPayloads } from "../logs/payloads.ts";
import type { PauseRegistry } from "../pauses/pauses.ts";

/**
 * First interval at which the Engine is asked whether a command of `docker exec` has started or
 * ended. It doubles each time.
 */
const EXEC_POLL_MS_MIN = 10;
/** Longest such interval. */
const EXEC_POLL_MS_MAX = 5_000;

export interface ContainerContext {
  readonly engine: EngineClient;
  /** Name of the container. */
  readonly name: string;
  readonly clock: AgentClock;
  readonly pauses: PauseRegistry;
  /** Closes the streams. As in Docker, the command continues. */
  readonly signal: AbortSignal;
}

/** Starts a command in a container. @throws EngineError */
export async function execInContainer(
  context: ContainerContext,
  command: ExecCommand,
  input: AsyncIterable<Uint8Array>,
): Promise<Exec> {
  const { engine, name, signal } = context;
  const { tty, size, stdin, stdout, stderr } = command;
  const body = {
    ...{ Cmd: command.argv, Env: command.env, User: command.user, WorkingDir: command.dir },
    ...{ AttachStdin: stdin, AttachStdout: stdout, AttachStderr: stderr },
    ...{ Tty: tty, Privileged: command.privileged },
    // Engines before 23.0 ignore it. They get the size after the start.
    ConsoleSize: tty && size !== undefined ? [size.rows, size.columns] : undefined,
  };
  const created = await engine.call("POST", `/containers/${name}/exec`, { body, signal });
  const path = `/exec/${textAt(created, "Id")}`;
  const socket = await betweenPauses(context, path, async () => {
    if (!stdin && !stdout && !stderr) {
      await engine.call("POST", `${path}/start`, { body: { Tty: tty, Detach: true }, signal });
      return undefined;
    }
    const options = { body: { Tty: tty }, upgrade: true, signal };
    return (await engine.stream("POST", `${path}/start`, options)).socket;
  });
  if (socket !== undefined) pipeInput(socket, stdin ? input : undefined, signal);
  const resize = (next: TerminalSize): Promise<void> =>
    tty ? resizeAt(context, path, next) : Promise.resolve();
  if (size !== undefined) await resize(size);
  const exitCode = async () => numberAt(await pollExec(context, path, hasExited), "ExitCode");
  return { output: readExecOutput(socket, tty), resize, exitCode };
}

/**
 * Starts a command while the container is not paused. The runtime refuses a command while the
 * container is frozen for a copy of its volumes.
 */
async function betweenPauses<T>(
  context: ContainerContext,
  path: string,
  start: () => Promise<T>,
): Promise<T> {
  const { engine, pauses, signal } = context;
  const exec = await engine.call("GET", `${path}/json`, { signal });
  const release = await pauses.holdOff(textAt(exec, "ContainerID"), signal);
  const answer = start();
  // The Engine hands over the streams before it asks the runtime.
  void answer.then(() => pollExec(context, path, hasStarted)).then(release, release);
  return answer;
}

/** Resizes a terminal. `path` is the API path of a container or an exec instance. */
export async function resizeAt(
  { engine, signal }: Pick<ContainerContext, "engine" | "signal">,
  path: string,
  { rows: h, columns: w }: TerminalSize,
): Promise<void> {
  // The call fails if the command does not run.
  await engine.call("POST", `${path}/resize`, { query: { h, w }, signal }).catch(() => undefined);
}

export function pipeInput(
  socket: Socket,
  input: AsyncIterable<Uint8Array> | undefined,
  signal: AbortSignal,
  { endsInput = true }: { readonly endsInput?: boolean } = {},
): void {
  const close = (): void => void socket.destroy();
  socket.once("close", onAbort(signal, close));
  // The reader of the output gets the error.
  socket.on("error", () => undefined);
  if (input !== undefined) {
    Readable.from(input, { objectMode: false }).on("error", close).pipe(socket, { end: endsInput });
  }
}

export async function* readExecOutput(
  socket: Socket | undefined,
  tty: boolean,
): AsyncGenerator<ExecOutput> {
  if (socket === undefined) return;
  try {
    if (!tty) yield* framedPayloads(socket);
    else for await (const data of socket as AsyncIterable<Buffer>) yield { stream: "stdout", data };
  } catch {
    // The Engine resets the connection if the command leaves input unread. Other failures show in
    // `exitCode`.
  }
}

function hasStarted(exec: unknown): boolean {
  return numberAt(exec, "Pid") > 0 || hasExited(exec);
}

function hasExited(exec: unknown): boolean {
  return at(exec, "Running") !== true && typeof at(exec, "ExitCode") === "number";
}

/**
 * Polls an exec instance until it meets the condition. The Engine has no blocking call for that.
 */
async function pollExec(
  { engine, clock, signal }: ContainerContext,
  path: string,
  condition: (exec: unknown) => boolean,
): Promise<unknown> {
  const backoff = new Backoff(EXEC_POLL_MS_MIN, EXEC_POLL_MS_MAX);
  for (;;) {
    const exec = await engine.call("GET", `${path}/json`, { signal });
    if (condition(exec)) return exec;
    await sleep(clock, backoff.next(), signal);
    signal.throwIfAborted();
  }
}
