import type { Command } from "commander";
import { readCommandLine, withValue } from "../arguments.ts";
import { type CliIo, withClient } from "../context.ts";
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
      (entry, before: string[]) => [...before, withValue(entry, io.env)],
      [],
    )
    .option("-w, --workdir <path>", "working directory (default: that of the task)")
    .option("-u, --user <user[:group]>", "user (default: that of the task)")
    .passThroughOptions()
    .action(async (task: string, words: string[], flags: ExecFlags, command: Command) => {
      const argv = readCommandLine(words, "the task");
      const { runExec } = await import("./exec-session.ts");
      process.exitCode = await withClient(command, io, (client) =>
        runExec({ client, signal: io.signal }, task, argv, flags),
      );
    });
}
