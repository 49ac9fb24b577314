import { setMaxListeners } from "node:events";
import { InvalidArgumentError } from "commander";
import type { Client } from "@waggle/client";
import { hasReason, onAbort } from "@waggle/client/internal";
import { LOOPBACK } from "@waggle/node/internal";
import { codeOf, messageOf } from "../../errors.ts";
import type { CliIo } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { findExecTargets, readIndex } from "../project-services.ts";

interface PortPair {
  /** 0 means a free one. */
  readonly local: number;
  readonly remote: number;
}

interface Target {
  readonly client: Client;
  /** A service or a task. */
  readonly name: string;
  readonly index: number | undefined;
}

/** `swarm-node port-forward` */
export function addPortForwardCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "port-forward",
      "forward local ports to a running task. Works on any node, without a published port, until" +
        " you press Ctrl-C",
    )
    .argument("<task>", "a service (selects its first running task), or a task as for exec")
    .argument(
      "<ports...>",
      `[LOCAL:]PORT, where PORT is a TCP port of the task, and LOCAL one on ${LOOPBACK} (default:` +
        " the same number). :PORT chooses a free local port",
      (text, earlier: readonly PortPair[] | undefined) => [...(earlier ?? []), readPortPair(text)],
    )
    .option("--index <number>", "replica number", readIndex)
    .clientAction((client, name: string, pairs: PortPair[], { index }: { index?: number }) =>
      forwardPorts({ client, name, index }, pairs, io),
    );
}

function readPortPair(text: string): PortPair {
  const [, local, remote] = /^(?:(\d{0,5}):)?([1-9]\d{0,4})$/.exec(text) ?? [];
  const pair = { local: Number(local ?? remote), remote: Number(remote) };
  if (pair.local <= 65_535 && pair.remote <= 65_535) return pair;
  throw new InvalidArgumentError("Write PORT, LOCAL:PORT or :PORT, such as 5432 or 15432:5432.");
}

/** Resolves at Ctrl-C. Rejects if a port cannot be opened, or if the user loses the right to it. */
async function forwardPorts(target: Target, pairs: readonly PortPair[], io: CliIo): Promise<void> {
  const stopped = new AbortController();
  const { signal } = stopped;
  setMaxListeners(0, signal);
  onAbort(io.signal, () => stopped.abort());
  try {
    const lines = [];
    for (const pair of pairs) {
      const port = await forwardPort(target, pair, stopped, io);
      lines.push(`Forwarding ${LOOPBACK}:${port} to port ${pair.remote} of ${target.name}.\n`);
    }
    io.out(lines.join(""));
    io.err("Press Ctrl-C to stop.\n");
    await new Promise<void>((resolve) => onAbort(signal, resolve));
    signal.throwIfAborted();
  } catch (error) {
    if (!io.signal.aborted) throw error;
  } finally {
    stopped.abort();
  }
}

/** Checks that the task can be reached, and then listens. Resolves to the local port. */
async function forwardPort(
  target: Target,
  { local, remote }: PortPair,
  stopped: AbortController,
  io: CliIo,
): Promise<number> {
  const { signal } = stopped;
  const report = (what: string, error: unknown): void => {
    if (!signal.aborted) io.err(`${what} port ${remote}: ${oneLine(messageOf(error))}\n`);
  };
  const open = () => openSession(target, remote);
  const onWaiting = (error: unknown): void => report("Waiting for", error);
  const { isDenied, TaskDialer } = await import("../../remote/task-dialer.ts");
  const dialer = new TaskDialer(await open(), { open, onWaiting, signal });
  const { openLocalPort } = await import("../../remote/local-port.ts");
  return openLocalPort({
    port: local,
    signal,
    connect: (isWanted) => dialer.connect(isWanted),
    onError: (error) =>
      isDenied(error) ? stopped.abort(error) : report("Closed a connection to", error),
  }).catch((cause: unknown) => {
    const code = codeOf(cause);
    if (code !== "EADDRINUSE" && code !== "EACCES") throw cause;
    const problem = code === "EACCES" ? "requires root" : "is in use";
    const other = local < 55_536 ? local + 10_000 : local - 10_000;
    throw new Error(
      `port ${local} of this machine ${problem}. Choose another, as in ${other}:${remote}, or write :${remote} for a free one.`,
      { cause },
    );
  });
}

async function openSession({ client, name, index }: Target, port: number) {
  const [task] = (await findExecTargets(client, name, index)) ?? [];
  return client.forwardPort(task?.ID ?? name, port).catch((cause: unknown) => {
    if (!hasReason(cause, "no-such-container")) throw cause;
    const advice = "Name a service or a running task. `swarm-node service ls` lists the services.";
    throw new Error(`${messageOf(cause)}. ${advice}`, { cause });
  });
}
