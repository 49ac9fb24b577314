import type { Socket } from "node:net";
import {
  type CommandStreams,
  type ExecOutput,
  type Task,
  TaskAccessError,
} from "@waggle/swarm-state";
import { taskNameOf } from "../../base/templates.ts";
import type { AttachOptions } from "../../executor.ts";
import type { EngineClient } from "../engine/client.ts";
import { inspectContainer } from "../engine/containers.ts";
import { pipeInput, readExecOutput, resizeAt } from "./exec.ts";

/** Connects to the streams of a container that has not started. @throws EngineError */
export async function attachContainer(
  engine: EngineClient,
  task: Task,
  { input, signal }: AttachOptions,
): Promise<CommandStreams> {
  const name = taskNameOf(task);
  const path = `/containers/${name}`;
  const { tty, openStdin = false } = task.spec.container;
  const query = { stream: "1", stdin: String(openStdin), stdout: "1", stderr: "1" };
  const { socket } = await engine.stream("POST", `${path}/attach`, {
    query,
    upgrade: true,
    signal,
  });
  // With a terminal, the Engine closes the output at the end of the input.
  pipeInput(socket, openStdin ? input : undefined, signal, { endsInput: !tty });
  async function* read(source: Socket): AsyncGenerator<ExecOutput> {
    yield* readExecOutput(source, tty);
    const isOver = await inspectContainer(engine, name, { signal }).then(
      (container) => container?.isRunning !== true,
      () => false,
    );
    if (!isOver) {
      throw new TaskAccessError("failed", "the Docker Engine has closed the input and output");
    }
  }
  return {
    output: read(socket),
    resize: (size) => (tty ? resizeAt({ engine, signal }, path, size) : Promise.resolve()),
  };
}
