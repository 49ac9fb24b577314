import type { Duplex, Writable } from "node:stream";
import { type Connection, pathOf } from "./connection.ts";
import { ClientError, isClientError } from "./errors.ts";
import { type Output, readFrames } from "./frames.ts";
import type { CallOptions } from "./options.ts";
import type { ExecConfigJson, ExecJson } from "./types/objects.ts";

/** A command that runs in a task. */
export interface Exec {
  /** The command reads it only with `AttachStdin`. */
  readonly stdin: Writable;
  /** Ends when the command ends. With `Tty`, all of it is `stdout`. */
  readonly output: AsyncIterable<Output>;
  /** Sets the size of the terminal. Sizes arrive in the order of the calls. */
  resize(rows: number, columns: number): Promise<void>;
  /** Discards the unread output, and resolves when the command has ended. */
  exitCode(): Promise<number>;
}

/**
 * Returns a connection pinned to the node behind `socket`, for clients that switch between nodes.
 */
export type PinConnection = (socket: Duplex) => Connection;

export async function exec(
  { http, sameNode }: { readonly http: Connection; readonly sameNode: PinConnection },
  task: string,
  config: ExecConfigJson,
  options?: CallOptions,
): Promise<Exec> {
  const path = await create(
    http,
    task,
    { AttachStdout: true, AttachStderr: true, ...config },
    options,
  );
  const { response, chunks } = await http.open("POST", `${path}/start`, {
    ...options,
    headers: { connection: "Upgrade", upgrade: "tcp" },
    body: { Tty: config.Tty },
  });
  const output = config.Tty === true ? unframed(chunks) : readFrames(chunks);
  // Only this manager knows the command.
  const owner = sameNode(response.socket);
  let resizing: Promise<unknown> = Promise.resolve();
  return {
    stdin: response.socket,
    output,
    resize: (h, w) => {
      const resized = resizing.then(() =>
        owner.send("POST", `${path}/resize`, { ...options, query: { h, w } }),
      );
      resizing = resized.catch(() => undefined);
      return resized;
    },
    exitCode: async () => {
      try {
        while ((await output.next()).done !== true);
      } catch {
        // A command that ends with unread input resets the connection. Its exit code still counts.
      }
      const { ExitCode: code } = await owner
        .json<ExecJson>("GET", `${path}/json`, options)
        .catch(explainLostManager);
      if (code !== null) return code;
      throw new ClientError("interrupted", "the connection ended while the command still runs");
    },
  };
}

/**
 * Reports the loss of the manager. The code `unreachable` would wrongly imply that nothing has
 * changed.
 */
function explainLostManager(cause: unknown): never {
  if (!isClientError(cause) || cause.code !== "unreachable") throw cause;
  const message =
    "the command was started, but its exit code is unknown, because its manager no longer answers. Check its effects before you repeat it.";
  throw new ClientError("interrupted", message, { cause });
}

export async function execDetached(
  http: Connection,
  task: string,
  config: ExecConfigJson,
  options?: CallOptions,
): Promise<void> {
  const body = { Detach: true, Tty: config.Tty };
  await http.send("POST", `${await create(http, task, config, options)}/start`, {
    ...options,
    body,
  });
}

/** Creates an exec instance, and resolves to its URL path. */
async function create(
  http: Connection,
  task: string,
  body: ExecConfigJson,
  options?: CallOptions,
): Promise<string> {
  const path = `${pathOf("/containers", task)}/exec`;
  return `/exec/${(await http.json<{ Id: string }>("POST", path, { ...options, body })).Id}`;
}

async function* unframed(chunks: AsyncIterable<Buffer>): AsyncGenerator<Output> {
  for await (const data of chunks) yield { stream: "stdout", data };
}
