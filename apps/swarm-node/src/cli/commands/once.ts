import { once } from "node:events";
import { type Command, InvalidArgumentError, Option } from "commander";
import {
  type Client,
  isClientError,
  type OneOff,
  type OneOffConfigJson,
  type TaskJson,
} from "@waggle/client";
import type { Notice } from "@waggle/compose";
import { isNotFound, onAbort } from "@waggle/client/internal";
import { hazardOptions } from "../../deploy/hazards.ts";
import { codeOf } from "../../errors.ts";
import type { CliIo } from "../../io/cli-io.ts";
import { describeError, oneLine, useCliTerms } from "../../io/output.ts";
import { readCommandLine, splitWords, withValue } from "../arguments.ts";
import { type CliCommand, withClient } from "../context.ts";
import { findProject, loadOptions } from "../project.ts";
import { expandNames } from "../short-names.ts";

interface OnceFlags {
  readonly env: readonly string[];
  readonly user?: string;
  readonly workdir?: string;
  readonly entrypoint?: readonly string[];
  /** Whether to allocate a TTY. Default: if stdin and stdout are terminals. */
  readonly tty?: boolean;
  readonly accept?: readonly string[];
}

const INTERRUPTED_EXIT_CODE = 130;
/** The exit code of a program killed by SIGPIPE. */
const CLOSED_PIPE_EXIT_CODE = 141;
/** The exit code if the command succeeded but some output is missing, as with ssh. */
const INCOMPLETE_EXIT_CODE = 255;

/** `swarm-node once` */
export function addOnceCommand(program: CliCommand, io: CliIo): void {
  const accepted = (flags: string): Option =>
    new Option(flags, "has no effect: this is the default").hideHelp();
  program
    .subcommand(
      "once",
      "run a one-off command in a new task of a service. Works like `docker compose run --rm`",
    )
    .argument("<service>", "service whose image, variables, secrets, networks and volumes to use")
    .argument("[command...]", "the program and its arguments (default: same as the service)")
    .listOption("-e, --env <NAME=value>", "set an environment variable (repeatable)", (entry) => [
      withValue(entry, io.env),
    ])
    .option("-u, --user <user[:group]>", "user (default: same as the service)")
    .option("-w, --workdir <path>", "working directory (default: same as the service)")
    .option("--entrypoint <command>", "override the image's entrypoint", splitWords)
    .option("-t, --tty", "allocate a pseudo-TTY (default: if input and output are terminals)")
    .option("-T, --no-tty", "do not allocate a pseudo-TTY")
    .listOption(
      "--accept <code>",
      "accept the hazards with this code, such as secret-file (repeatable)",
    )
    .addOption(accepted("-i, --interactive"))
    .addOption(accepted("--rm"))
    .addOption(accepted("--no-deps"))
    .passThroughOptions()
    .action(async (service: string, words: string[], flags: OnceFlags, command: Command) => {
      const config = configOf(readCommandLine(words, "the service"), flags);
      // Ctrl-C must not close the client, which still has to remove the command.
      const closing = new AbortController();
      const stopListening = onAbort(io.signal, () => closing.abort());
      process.exitCode = await withClient(
        command,
        { ...io, signal: closing.signal },
        async (client) => {
          const target = await findService(command, service, { client, io });
          stopListening();
          return runOnce(client, { ...config, ...target }, io);
        },
      );
    });
}

function configOf(argv: readonly string[], flags: OnceFlags): Omit<OneOffConfigJson, "Service"> {
  const { stdin, stdout } = process;
  const { tty = stdin.isTTY && stdout.isTTY } = flags;
  if (tty && !stdin.isTTY) {
    throw new InvalidArgumentError("the input is not a terminal: omit --tty.");
  }
  return {
    Cmd: argv,
    Entrypoint: flags.entrypoint,
    Env: flags.env,
    User: flags.user,
    WorkingDir: flags.workdir,
    AttachStdin: true,
    Tty: tty,
    ConsoleSize: tty && stdout.isTTY ? [stdout.rows, stdout.columns] : undefined,
  };
}

/**
 * Finds the service for a one-off command. A deployed service is used as it is. Any other one is
 * read from the project, and its image is built or uploaded.
 */
async function findService(
  command: Command,
  key: string,
  { client, io }: { readonly client: Client; readonly io: CliIo },
): Promise<Pick<OneOffConfigJson, "Service" | "Stack">> {
  const [name = key] = await expandNames(command, "service", [key], { client, io });
  try {
    return { Service: (await client.services.inspect(name)).Spec.Name };
  } catch (error) {
    if (!isNotFound(error) || (await findProject(command, io)) === undefined) throw error;
  }
  const { readProject, renderOverrides } = await import("../../deploy/variables.ts");
  const options = { ...(await loadOptions(command, io)), service: key };
  const project = await readProject(options, (stack) => client.variables.values(stack));
  io.err(renderOverrides(project));
  if (!Object.hasOwn({ ...project.model.services, ...project.model.jobs }, key)) {
    throw new Error(
      `the project ${project.model.name} has no service ${key}, and none of this name is deployed.`,
    );
  }
  const [{ shipService }, { serviceName }, { withProgress }, { withMaskedBuilds }] =
    await Promise.all([
      import("@waggle/deploy"),
      import("@waggle/compose/stack"),
      import("../../deploy/live-progress.ts"),
      import("../../deploy/masking.ts"),
    ]);
  const Service = serviceName(project.model.name, key);
  if (await isCancelledJob(client, project.model.name, Service)) return { Service };
  // `deploy` prints the notices of the other services.
  const path = `${Object.hasOwn(project.model.services, key) ? "services" : "jobs"}.${key}.`;
  // eslint-disable-next-line waggle/codes -- This searches for a key of the Compose file, not for our words.
  const isOwn = ({ message }: Notice): boolean => message.includes(path);
  const Stack = await withMaskedBuilds(project, (masked) =>
    withProgress(project.model.name, { ...io, out: io.err }, (print) =>
      shipService(client, project, Service, {
        ...hazardOptions(command.opts<OnceFlags>(), io),
        env: io.env,
        signal: io.signal,
        onEvent: (event) =>
          print(
            event.type === "translated"
              ? { ...event, notices: event.notices.filter(isOwn) }
              : masked(event),
          ),
      }),
    ),
  );
  return { Service, Stack };
}

/**
 * Whether a rollback has removed this job before it finished. In that case the project folder is
 * not used, because it may still contain the failed revision.
 */
async function isCancelledJob(client: Client, stack: string, name: string): Promise<boolean> {
  const found = (await client.stacks.list()).find(({ Name }) => Name === stack);
  return (
    found?.Revision.RollbackTo !== undefined &&
    found.Services.some(({ Name, State }) => Name === name && State === "ready")
  );
}

/** Runs the one-off command with this process's streams, and resolves to its exit code. */
async function runOnce(client: Client, config: OneOffConfigJson, io: CliIo): Promise<number> {
  const onProgress = ({ Status: { State, Message = "", Err } }: TaskJson): void => {
    const text = Err ?? (State === "preparing" && Message !== State ? Message : "");
    if (text !== "") io.err(`${config.Service}: ${oneLine(useCliTerms(text))}\n`);
  };
  let oneOff: OneOff | undefined;
  try {
    oneOff = await client.once(config, { signal: io.signal, onProgress });
    const loss = await copyStreams(oneOff, config.Tty === true, io.signal);
    if (loss === undefined) return await oneOff.exitCode();
    io.signal.throwIfAborted();
    if (codeOf(loss) === "EPIPE") return CLOSED_PIPE_EXIT_CODE;
    if (!isClientError(loss)) {
      throw new Error(`the output is incomplete (${codeOf(loss)}), so the command was stopped.`);
    }
    io.err(`swarm-node: ${describeError(loss)}\n`);
    const code = await oneOff.exitCode().catch((error: unknown) => {
      if (error !== loss) throw error;
    });
    if (code !== undefined) io.err(`${oneOff.name} has ended with the exit code ${code}.\n`);
    return code === undefined || code === 0 ? INCOMPLETE_EXIT_CODE : code;
  } catch (error) {
    if (io.signal.aborted) return INTERRUPTED_EXIT_CODE;
    throw error;
  } finally {
    await oneOff?.remove();
  }
}

/**
 * Connects the command to this process's streams. Resolves to the error that cut the output short,
 * if any.
 */
async function copyStreams(oneOff: OneOff, tty: boolean, signal: AbortSignal): Promise<unknown> {
  const { stdin, stdout } = process;
  const resize = (): void => void oneOff.resize(stdout.rows, stdout.columns);
  const failed = new AbortController();
  // The program's own listener would exit immediately, and leave the command running.
  stdout.removeAllListeners("error").on("error", (error) => {
    failed.abort(error);
    void oneOff.remove();
  });
  if (tty) stdout.on("resize", resize);
  if (tty) stdin.setRawMode(true);
  stdin.pipe(oneOff.stdin);
  try {
    for await (const { stream, data } of oneOff.output) {
      if (!process[stream].write(data)) await once(process[stream], "drain", { signal });
    }
    return failed.signal.reason;
  } catch (error) {
    return failed.signal.reason ?? error;
  } finally {
    stdout.off("resize", resize);
    if (tty) stdin.setRawMode(false);
    stdin.destroy();
  }
}
