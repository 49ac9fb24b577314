import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { connectFailure } from "@waggle/node/internal";
import { Command, InvalidArgumentError, Option } from "commander";
import { type Client, ClientError, createClient, isClientError } from "@waggle/client";
import {
  type Context,
  currentContext,
  findContext,
  onAbort,
  waitFor,
} from "@waggle/client/internal";
import {
  isDataDirectoryLocked,
  sharedSocketOf,
  SYSTEM_DATA_DIRECTORY,
} from "@waggle/node/internal/host";
import { codeOf, messageOf } from "../errors.ts";
import { type CliIo, defaultDataDirectory, print, variable } from "../io/cli-io.ts";
import { formatOption } from "../io/output.ts";
import type { TableOptions } from "../io/table.ts";
import { START_GRACE_MS_MAX } from "../limits.ts";
import { expandArguments } from "./short-names.ts";

/** How long a client command waits for a node that is starting. */
const START_WAIT_TIMEOUT_MS = 20_000;

const POLL_MS = 50;
/** If waiting takes longer than this, the command prints a message. */
const SILENT_MS = 1_000;
/** How much longer than this command a node may take to start. */
const MARGIN_MS = 1_000;
/** Errors of connecting to a socket that no node serves yet. */
const NOT_LISTENING_CODES = ["ENOENT", "ECONNREFUSED"];

/** Options that every command has. */
export interface GlobalOptions {
  readonly socket?: string;
  readonly dataDir?: string;
  readonly context?: string;
}

/**
 * Returns the context that a command connects to, or `undefined` for a local node. Options take
 * precedence over environment variables, and those over the current context. At each level, a
 * socket or data directory takes precedence over a context name.
 *
 * @throws InvalidArgumentError
 */
export function selectContext(options: GlobalOptions, { env }: CliIo): Context | undefined {
  if ((options.socket ?? options.dataDir) !== undefined) return undefined;
  if (options.context !== undefined) return findContext(options.context, env);
  if ((variable(env, "WAGGLE_SOCKET") ?? variable(env, "WAGGLE_DATA_DIR")) !== undefined) {
    return undefined;
  }
  return findContext(currentContext(env), env);
}

/**
 * Returns the data directory from `--data-dir`, or the default.
 *
 * @throws InvalidArgumentError
 */
export function dataDirectory({ dataDir }: GlobalOptions, io: CliIo): string {
  // Usually the value of an unset variable. It must not mean the working directory.
  if (dataDir === "") throw new InvalidArgumentError("--data-dir is empty.");
  return dataDir ?? defaultDataDirectory(io.env);
}

/**
 * The path of the node's socket. Also accepts the form of `DOCKER_HOST`, which `swarm-node run`
 * prints.
 * @throws InvalidArgumentError
 */
export function socketPath(options: GlobalOptions, io: CliIo): string {
  const path = namedSocket(options, io) ?? join(dataDirectory(options, io), "docker.sock");
  if (path === "") throw new InvalidArgumentError("--socket is empty.");
  return path;
}

/**
 * The socket for client commands. For a user who has never run a node, it is that of the node
 * running as root, if any.
 */
export function clientSocketPath(options: GlobalOptions, io: CliIo): string {
  const path = socketPath(options, io);
  const named = namedSocket(options, io) ?? options.dataDir ?? variable(io.env, "WAGGLE_DATA_DIR");
  const shared = sharedSocketOf(SYSTEM_DATA_DIRECTORY);
  return named === undefined && !existsSync(dirname(path)) && existsSync(shared) ? shared : path;
}

/** The socket, if it is not the default. */
export function namedSocket({ socket }: GlobalOptions, io: CliIo): string | undefined {
  return (socket ?? variable(io.env, "WAGGLE_SOCKET"))?.replace(/^unix:\/\//, "");
}

/** The data directory of the node at the socket. By default, the socket is in it. */
function directoryOf(options: GlobalOptions, path: string, io: CliIo): string {
  return options.dataDir ?? variable(io.env, "WAGGLE_DATA_DIR") ?? dirname(path);
}

/** A command of `swarm-node`. Its subcommands have this class too. */
export class CliCommand extends Command {
  readonly #io: CliIo;

  constructor(name: string, io: CliIo) {
    super(name);
    this.#io = io;
  }

  override createCommand(name = ""): CliCommand {
    return new CliCommand(name, this.#io);
  }

  /**
   * Adds a subcommand, and returns it. Commander's `command(name, description)` would run another
   * program instead.
   */
  subcommand(name: string, description: string): CliCommand {
    return this.command(name).description(description);
  }

  /** Adds the subcommand `ls`, which prints a table. */
  listCommand(description: string): CliCommand {
    return this.subcommand("ls", description).alias("list").tableOption();
  }

  /** Adds the subcommand `rm`, and returns it. */
  removeCommand(description: string): CliCommand {
    return this.subcommand("rm", description).alias("remove");
  }

  /** Adds `--no-trunc` to a command that prints a table. */
  tableOption(): this {
    return this.option("--no-trunc", "do not truncate values to fit the terminal");
  }

  /** Adds an option without a value. */
  flag(flags: string, description: string): this {
    return this.option(flags, description, false);
  }

  /** Adds an option that can be repeated. Its value is the list of all that `read` returns. */
  listOption(flags: string, description: string, read = (text: string) => [text]): this {
    return this.option(flags, description, (text, all) => [...all, ...read(text)], [] as string[]);
  }

  /** Adds an option whose value is one of `choices`. */
  choiceOption(
    flags: string,
    description: string,
    choices: readonly string[],
    initial?: string,
  ): this {
    return this.addOption(new Option(flags, description).choices(choices).default(initial));
  }

  /** Adds `--format`. `createProgram` adds `--json` to each command that has it. */
  formatOption(): this {
    return this.addOption(formatOption());
  }

  /** The action of a command that reads data from the node, and prints them as text or as JSON. */
  printAction<T>(
    render: (data: T, options: TableOptions) => string,
    read: (client: Client, ...args: never[]) => Promise<T>,
  ): this {
    return this.formatOption().clientAction(async (client, ...args) =>
      print(await read(client, ...args), render, this.opts(), this.#io),
    );
  }

  /**
   * Like `action`, with a client of the node before the arguments and options. Short names arrive
   * as full names.
   */
  clientAction(run: (client: Client, ...args: never[]) => Promise<void>): this {
    return this.action(() =>
      withClient(this, this.#io, async (client) => {
        await expandArguments(this, client, this.#io);
        return run(
          client,
          ...([...(this.processedArgs as unknown[]), this.opts(), this] as never[]),
        );
      }),
    );
  }
}

/**
 * Runs `use` with a client of the node that the command's options select, then closes the client.
 * Ctrl-C closes it too.
 */
export async function withClient<T>(
  command: Command,
  io: CliIo,
  use: (client: Client) => Promise<T>,
  { connectsAhead = false } = {},
): Promise<T> {
  const options = command.optsWithGlobals<GlobalOptions>();
  const context = selectContext(options, io);
  try {
    if (context === undefined) return await withLocalClient(options, io, use);
    const { withManagers } = await import("@waggle/client/internal/machines");
    return await withManagers(context, io, async (client) => {
      if (connectsAhead) await client.connectAhead();
      return use(client);
    });
  } catch (error) {
    if (!io.signal.aborted || !isClientError(error) || error.code !== "interrupted") throw error;
    throw new Error("interrupted. The node may still carry out the request.", { cause: error });
  }
}

async function withLocalClient<T>(
  options: GlobalOptions,
  io: CliIo,
  use: (client: Client) => Promise<T>,
): Promise<T> {
  const path = clientSocketPath(options, io);
  await awaitStartingNode(path, directoryOf(options, path, io), io);
  const client = createClient({ socketPath: path });
  const stopListening = onAbort(io.signal, () => client.close());
  try {
    return await use(client);
  } catch (error) {
    if (!isClientError(error) || error.code !== "unreachable") throw error;
    throw new ClientError(error.code, describeNoAnswer(path, error.cause), { cause: error.cause });
  } finally {
    stopListening();
    client.close();
  }
}

/**
 * Waits if a node is starting but does not serve its socket yet, so that `swarm-node run &` and the
 * next command can be pasted together. Returns when the node serves, when no node is starting, or
 * after a timeout. The command then reports the error.
 */
export async function awaitStartingNode(
  socketPath: string,
  dataDirectory: string,
  io: Pick<CliIo, "err" | "signal">,
  uptimeMs: () => number = () => process.uptime() * 1000,
): Promise<void> {
  const begin = uptimeMs();
  // If a node was started together with this command, it needs about as long as this command to
  // start and lock its data directory.
  const graceEnd = begin + Math.min(begin + MARGIN_MS, START_GRACE_MS_MAX);
  let isMentioned = false;
  await waitFor({ pollMs: POLL_MS }, async () => {
    if (io.signal.aborted) return true;
    if (!NOT_LISTENING_CODES.includes((await connectFailure(socketPath)) ?? "")) return true;
    const now = uptimeMs();
    const isStarting = await isDataDirectoryLocked(dataDirectory);
    if (now > (isStarting ? begin + START_WAIT_TIMEOUT_MS : graceEnd)) return true;
    if (isStarting && !isMentioned && now - begin > SILENT_MS) {
      io.err(`waiting for the node at ${socketPath} to start\n`);
      isMentioned = true;
    }
    return undefined;
  });
}

/** Explains why no node answers at a socket, and what to do. */
export function describeNoAnswer(socketPath: string, cause: unknown): string {
  if (codeOf(cause) === "EACCES") {
    return (
      `this user is not allowed to open the node's socket ${socketPath}. Run the command as the user that runs the node, as a` +
      " member of its group, or as root."
    );
  }
  return (
    `no node answers at ${socketPath} (${messageOf(cause)}). Is \`swarm-node run\` running, and is this its --socket or` +
    " --data-dir? Each user has another default: for a node that root runs, use sudo."
  );
}
