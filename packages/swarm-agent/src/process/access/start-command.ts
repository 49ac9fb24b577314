import { type ChildProcess, type IOType, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync } from "node:fs";
import type { Readable, Writable } from "node:stream";
import type { ExecCommand } from "@waggle/swarm-state";
import type { Invocation } from "../invocation.ts";
import { createPipes } from "./pipes.ts";

/** The streams that a command gets. */
export type WantedStreams = Pick<ExecCommand, "tty" | "stdin" | "stdout" | "stderr">;

/** A child with the agent's ends of its streams. `null`: not connected. */
export interface StartedCommand {
  readonly child: ChildProcess;
  readonly stdin: Writable | null;
  readonly stdout: Readable | null;
  readonly stderr: Readable | null;
}

/**
 * Starts a command in its own session, with the streams that are wanted. Resolves before any later
 * event of the child.
 * @throws the system's error.
 */
export async function startCommand(
  { argv, env, cwd, uid, namespaceFd }: Invocation,
  { tty, stdin, stdout, stderr }: WantedStreams,
): Promise<StartedCommand> {
  const [program = "", ...args] = argv;
  const start = async (streams: (IOType | number)[]): Promise<ChildProcess> => {
    const stdio: typeof streams = [
      ...streams.slice(0, 3),
      streams[3] ?? "ignore",
      namespaceFd ?? "ignore",
    ];
    const child = spawn(program, args, { cwd, env, detached: true, stdio });
    await once(child, "spawn");
    return child;
  };
  // `script` always gets an open stdin, because it sends Ctrl-D at EOF. The fourth stream carries
  // the terminal's name.
  const wanted = tty ? [true, stdout || stderr, false, true] : [stdin, stdout, stderr];
  if (tty || process.platform !== "linux" || !wanted.includes(true)) {
    const child = await start(wanted.map((isWanted) => (isWanted ? "pipe" : "ignore")));
    return { child, stdin: child.stdin, stdout: child.stdout, stderr: child.stderr };
  }
  const pipes = await createPipes(wanted, uid);
  const [input = null, output = null, errors = null] = pipes.map((pipe) => pipe?.socket);
  try {
    const child = await start(pipes.map((pipe) => pipe?.fd ?? "ignore"));
    child.once("close", () => input?.destroy());
    return { child, stdin: input, stdout: output, stderr: errors };
  } catch (error) {
    for (const pipe of pipes) pipe?.socket.destroy();
    throw error;
  } finally {
    for (const pipe of pipes) if (pipe !== undefined) closeSync(pipe.fd);
  }
}
