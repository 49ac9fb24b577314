import { type Command, Option } from "commander";
import type { CliIo } from "../io/cli-io.ts";
import { jsonOption } from "../io/output.ts";
import { VERSION } from "../version.ts";
import { refuseEmptyArguments } from "./arguments.ts";
import { CliCommand } from "./context.ts";
import { guardMachine } from "./guard-machine.ts";
import { helpConfiguration, suggestCommand } from "./help.ts";
import { addProjectOptions, refuseIgnoredProject } from "./project.ts";
import { takesShortNames } from "./short-names.ts";

/** Creates the command `swarm-node`, without its subcommands. */
export function createRootCommand(io: CliIo): CliCommand {
  const program = new CliCommand("swarm-node", io)
    .description(
      "Run and manage a Waggle swarm. `swarm-node run` starts a node. Most other commands" +
        " connect to the socket of a running node, which the docker CLI can also use.",
    )
    .version(VERSION)
    .enablePositionalOptions()
    .showHelpAfterError("(add --help to see the commands and options)")
    .configureHelp(helpConfiguration)
    .configureOutput({
      writeOut: io.out,
      writeErr: io.err,
      outputError: (message, write) => write(suggestCommand(program, message)),
    })
    .hook("preAction", (_program, command) => refuseEmptyArguments(command))
    .hook("preAction", (_program, command) => refuseIgnoredProject(command))
    .hook("preAction", (_program, command) => guardMachine(command, io))
    // Commands that are added later inherit this. Errors are thrown, and `runProgram` sets the exit
    // code.
    .exitOverride();
  return program;
}

/**
 * Adds `--json`, and the options that select a node or a project. These can be written before or
 * after the name of a command.
 */
export function addCommonOptions(command: Command): void {
  if (command.options.some(({ long }) => long === "--format")) command.addOption(jsonOption());
  if (command.parent === null || takesShortNames(command)) addProjectOptions(command);
  const context = new Option(
    "--context <context>",
    "swarm to connect to: a context name, ssh://USER@HOST, or local (default: $WAGGLE_CONTEXT, or the current context)",
  );
  command
    .addOption(context.hideHelp(command.name() === "run"))
    .option(
      "--socket <path>",
      "the node's API socket (default: $WAGGLE_SOCKET, or docker.sock in the data directory)",
    )
    .option(
      "--data-dir <path>",
      "the node's data directory (default: $WAGGLE_DATA_DIR, or /var/lib/waggle for root and ~/.local/share/waggle for other users)",
    );
  for (const child of command.commands) addCommonOptions(child);
}
