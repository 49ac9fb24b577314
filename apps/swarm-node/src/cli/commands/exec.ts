import type { Command } from "commander";
import { collectVariables, readCommandLine } from "../arguments.ts";
import { type CliIo, clientSocketPath, withClient } from "../context.ts";
import type { ExecFlags } from "./exec-session.ts";

/** `swarm-node exec` */
export function addExecCommand(program: Command, io: CliIo): void {
  program
    .command("exec")
    .description("run a command in a task on any node, and exit with its exit code")
    .argument(
      "<task>",
      "SERVICE.SLOT, SERVICE.HOSTNAME in a global service, the task's id, or at least 6 characters of its start",
    )
    .argument("<command...>", "the program and its arguments")
    .option("-i, --interactive", "pass standard input on", false)
    .option("-t, --tty", "give the command a terminal", false)
    .option("-d, --detach", "do not wait for the command", false)
    .option(
      "-e, --env <NAME=value>",
      "set an environment variable; can be repeated",
      collectVariables(io.env),
      [],
    )
    .option("-w, --workdir <path>", "working directory (default: that of the task)")
    .option("-u, --user <user[:group]>", "user (default: that of the task)")
    .passThroughOptions()
    .action(async (task: string, words: string[], _options: unknown, command: Command) => {
      const argv = readCommandLine(words, "the task");
      const { runExec } = await import("./exec-session.ts");
      const flags = command.optsWithGlobals<ExecFlags>();
      const path = clientSocketPath(flags, io);
      process.exitCode = await withClient(flags, io, (client) =>
        runExec({ client, socketPath: path, signal: io.signal }, task, argv, flags),
      );
    });
}
