import { type Duplex, PassThrough, Readable, type Writable } from "node:stream";
import type { Exec, ExecOutput } from "@waggle/swarm-state";
import { toApiError } from "../errors.ts";
import { empty, type Exchange, type Reply } from "../http/exchange.ts";
import { createStreamWriter, abortSignalOnClose } from "../http/stream-writer.ts";
import { acceptUpgrade } from "../http/upgrade-response.ts";
import { escapeControlsInLines } from "../json/escape-controls.ts";
import { encodeFrame, streamType } from "../logs/encode-lines.ts";
import { accessTask } from "../lookups/tasks.ts";
import type { ExecStart } from "../objects/exec.ts";
import type { ExecInstance, ExecTable } from "./exec-table.ts";

/** Interval at which a command's client is checked for having disconnected. */
const EXEC_CLIENT_CHECK_MS = 1_000;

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

/**
 * Runs a command with the client's streams. As in Docker, errors are part of the output: clients
 * show no others.
 */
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
    const line = `exec failed: ${escapeControlsInLines(toApiError(error).message)}${tty ? "\r\n" : "\n"}`;
    await write({ stream: "stderr", data: Buffer.from(line) });
  }
  client.end();
  return { type: "handled" };
}

/** The client's side of a command. */
export interface ClientStreams {
  readonly input: AsyncIterable<Uint8Array>;
  readonly output: Writable;
  /** Aborted when the client has disconnected. */
  readonly signal: AbortSignal;
  /** Ends the output. */
  end(): void;
}

/** Answers the request that starts a command. Without an upgrade there is only output. */
export function openClientStreams(
  { response, upgrade }: Exchange,
  contentType: string,
): ClientStreams {
  const output = upgrade ?? response;
  const signal = abortSignalOnClose(output);
  if (upgrade === undefined) {
    response.writeHead(200, { "Content-Type": contentType }).flushHeaders();
    return { input: Readable.from([]), output, signal, end: () => void response.end() };
  }
  acceptUpgrade(response, upgrade, contentType);
  const input = new PassThrough();
  upgrade.pipe(input);
  watchForDisconnect(upgrade, signal);
  const end = (): void => {
    // If unread input remained, the client would get a reset instead of the end of the output.
    upgrade.unpipe(input).resume().end();
    input.destroy();
  };
  return { input, output, signal, end };
}

/**
 * Detects a disconnected client with empty writes. Without a write, it looks like a client that has
 * only closed its input.
 */
function watchForDisconnect(client: Duplex, signal: AbortSignal): void {
  if (signal.aborted) return;
  const timer = setInterval(() => {
    if (client.writable && client.writableLength === 0) client.write(new Uint8Array(0));
  }, EXEC_CLIENT_CHECK_MS).unref();
  signal.addEventListener("abort", () => clearInterval(timer), { once: true });
}
