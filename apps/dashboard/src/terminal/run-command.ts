import { formatPath } from "@waggle/client/internal/endpoints";
import { pageEndpoints } from "@waggle/node/internal/dashboard-endpoints";
import type { Terminal } from "@xterm/xterm";
import { readChunks, connection, getJson, post, request } from "../data/request.ts";

export interface Command {
  readonly taskId: string;
  readonly words: readonly string[];
  /** Hangs up the terminal. */
  readonly signal: AbortSignal;
}

/** Runs a command in a task, with this terminal. Resolves to its exit code, if that is known. */
export async function runCommand(
  terminal: Terminal,
  { taskId, words, signal }: Command,
): Promise<number | null> {
  const created = await post(`/api/containers/${taskId}/exec`, {
    Cmd: words,
    Env: ["TERM=xterm-256color"],
    Tty: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    ConsoleSize: [terminal.rows, terminal.cols],
  });
  const { Id: id } = (await created.json()) as { readonly Id: string };
  const output = await request(formatPath(pageEndpoints.startTerminal, { id }), {
    method: "POST",
    signal,
  });
  // A failure of these requests also ends the output, which reports it.
  const resize = (): void =>
    void post(`/api/exec/${id}/resize?h=${terminal.rows}&w=${terminal.cols}`).catch(
      () => undefined,
    );
  const listeners = [
    terminal.onData(inputTo(formatPath(pageEndpoints.writeTerminal, { id }))),
    terminal.onResize(resize),
  ];
  terminal.focus();
  try {
    for await (const chunk of readChunks(output)) {
      await new Promise<void>((resolve) => terminal.write(chunk, resolve));
    }
  } finally {
    for (const listener of listeners) listener.dispose();
  }
  return (await getJson<{ readonly ExitCode: number | null }>(`/api/exec/${id}/json`)).ExitCode;
}

/**
 * Returns a function that sends terminal input, one request at a time to keep keystrokes in order.
 */
function inputTo(path: string): (text: string) => void {
  let waiting = "";
  let isSending = false;
  const flush = async (): Promise<void> => {
    isSending = true;
    while (waiting !== "") {
      await untilLive();
      const body = waiting;
      waiting = "";
      await request(path, { method: "POST", body }).catch(() => undefined);
    }
    isSending = false;
  };
  return (text) => {
    waiting += text;
    if (!isSending) void flush();
  };
}

/** Waits for the connection. A tab that was hidden needs a moment to reconnect. */
async function untilLive(): Promise<void> {
  if (connection.peek() === "live") return;
  await new Promise<void>((resolve) => {
    const unsubscribe = connection.subscribe((state) => {
      if (state !== "live") return;
      unsubscribe();
      resolve();
    });
  });
}
