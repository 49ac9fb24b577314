import { Readable } from "node:stream";
import type { Exec, ExecOutput } from "@waggle/swarm-state";
import { toApiError } from "../errors.ts";
import { empty, type Exchange, type Reply } from "../http/exchange.ts";
import { createStreamWriter } from "../http/stream-writer.ts";
import { visibleLines } from "../json/visible-text.ts";
import { encodeFrame, streamType } from "../logs/encode-lines.ts";
import { accessTask } from "../lookups/tasks.ts";
import type { ExecStart } from "../objects/exec.ts";
import { openClientStreams } from "./client-streams.ts";
import type { ExecInstance, ExecTable } from "./exec-table.ts";

/** Docker's exit code for a command that could not be started. */
const NOT_STARTED = 126;
/** As with ssh: the connection was lost, and the real exit code is unknown. */
const UNKNOWN_EXIT = 255;

/** Starts a command in the background. Its exit code is recorded later. */
export async function runDetached(
  { ports }: Exchange,
  table: ExecTable,
  instance: ExecInstance,
): Promise<Reply> {
  const command = {
    ...instance.command,
    size: instance.size,
    stdin: false,
    stdout: false,
    stderr: false,
  };
  try {
    const access = await accessTask(ports, instance.task, new AbortController().signal);
    instance.exec = await access.exec(command, Readable.from([]));
  } catch (error) {
    table.end(instance, NOT_STARTED);
    throw error;
  }
  void instance.exec.exitCode().then(
    (exitCode) => table.end(instance, exitCode),
    () => table.end(instance, UNKNOWN_EXIT),
  );
  return empty();
}

/** Runs a command with the client's streams. As in Docker, errors are part of the output: clients show no others. */
export async function runAttached(
  exchange: Exchange,
  table: ExecTable,
  instance: ExecInstance,
  { tty }: ExecStart,
): Promise<Reply> {
  const client = openClientStreams(exchange, streamType(exchange.version, tty));
  const writer = createStreamWriter(client.output);
  const write = ({ stream, data }: ExecOutput) =>
    writer.write(tty ? data : encodeFrame(stream, data));
  let exec: Exec | undefined;
  try {
    const { task, command, size } = instance;
    const access = await accessTask(exchange.ports, task, client.signal);
    instance.exec = exec = await access.exec({ ...command, size }, client.input);
    if (instance.size !== size && instance.size !== undefined) await exec.resize(instance.size);
    for await (const part of exec.output) await write(part);
    table.end(instance, await exec.exitCode());
  } catch (error) {
    table.end(instance, exec === undefined ? NOT_STARTED : UNKNOWN_EXIT);
    const line = `exec failed: ${visibleLines(toApiError(error).message)}${tty ? "\r\n" : "\n"}`;
    await write({ stream: "stderr", data: Buffer.from(line) });
  }
  client.end();
  return { type: "handled" };
}
