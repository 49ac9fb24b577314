import { type Command, Option } from "commander";
import type { CliIo } from "../io/cli-io.ts";
import { jsonOption } from "../io/output.ts";
import { VERSION } from "../version.ts";
import { refuseEmptyArguments } from "./arguments.ts";
import { addAlertCommands } from "./commands/alert.ts";
import { addAutolockCommands } from "./commands/autolock.ts";
import { addBackupCommands } from "./commands/backup.ts";
import { addOffsiteCommands } from "./commands/offsite.ts";
import { addCaCommands } from "./commands/ca.ts";
import { addCertificateCommands } from "./commands/certificate.ts";
import { addCompletionCommands } from "./commands/completion.ts";
import { addContextCommands } from "./commands/context.ts";
import { addCopyCommand } from "./commands/cp.ts";
import { addDashboardCommand } from "./commands/dashboard.ts";
import { addDemoCommand } from "./commands/demo.ts";
import { addDeployCommand } from "./commands/deploy.ts";
import { addDfCommand } from "./commands/df.ts";
import { addDoctorCommands } from "./commands/doctor.ts";
import { addEnvCommands } from "./commands/env.ts";
import { addEventsCommand } from "./commands/events.ts";
import { addExecCommand } from "./commands/exec.ts";
import { addExplainCommands } from "./commands/explain.ts";
import { addFileCommands } from "./commands/files.ts";
import { addJobCommands } from "./commands/job.ts";
import { addProjectLogsCommand } from "./commands/logs.ts";
import { addDialStdioCommand, addMachineCommands } from "./commands/machine.ts";
import { addNetworkCommands } from "./commands/network.ts";
import { addNodeCommands } from "./commands/node.ts";
import { addOnceCommand } from "./commands/once.ts";
import { addPlanCommands } from "./commands/plan.ts";
import { addPortForwardCommand } from "./commands/port-forward.ts";
import { addPsCommand } from "./commands/ps.ts";
import { addRestartCommand } from "./commands/restart.ts";
import { addRouteCommands } from "./commands/route.ts";
import { addRunCommand } from "./commands/run.ts";
import { addServiceCommands } from "./commands/service.ts";
import { addStackCommands } from "./commands/stack.ts";
import { addSwarmCommands } from "./commands/swarm.ts";
import { addSystemdCommands } from "./commands/systemd.ts";
import { addTopCommand } from "./commands/top.ts";
import { addUserCommands } from "./commands/user.ts";
import { addVolumeCommands } from "./commands/volume.ts";
import { CliCommand } from "./context.ts";
import { guardMachine } from "./guard-machine.ts";
import { addHelpCommand, GROUPS, helpConfiguration, suggestCommand } from "./help.ts";
import { addProjectOptions, refuseIgnoredProject } from "./project.ts";
import { takesShortNames } from "./short-names.ts";

/** Creates the whole command line. */
export function createProgram(io: CliIo): Command {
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
    // Commands that are added later inherit this. Errors are thrown, and `main.ts` sets the exit
    // code.
    .exitOverride();
  program.commandsGroup(GROUPS.machines);
  addRunCommand(program, io);
  program.commandsGroup(GROUPS.swarm);
  addSwarmCommands(program, io);
  program.commandsGroup(GROUPS.security);
  addCaCommands(program, io);
  addAutolockCommands(program, io);
  program.commandsGroup(GROUPS.swarm);
  addBackupCommands(program, io);
  addOffsiteCommands(program, io);
  program.commandsGroup(GROUPS.machines);
  addNodeCommands(program, io);
  addApplicationCommands(program, io);
  program.commandsGroup(GROUPS.data);
  addFileCommands(program, "secret", io);
  addFileCommands(program, "config", io);
  addNetworkCommands(program, io);
  addRouteCommands(program, io);
  addVolumeCommands(program, io);
  addCertificateCommands(program, io);
  program.commandsGroup(GROUPS.security);
  addUserCommands(program, io);
  program.commandsGroup(GROUPS.diagnosis);
  addEventsCommand(program, io);
  addTopCommand(program, io);
  addDfCommand(program, io);
  addExplainCommands(program, io);
  addPlanCommands(program, io);
  addDoctorCommands(program, io);
  addDashboardCommand(program, io);
  addAlertCommands(program, io);
  addDialStdioCommand(program, io);
  addCommonOptions(program);
  // These commands do not need a running node. `systemd install` has the options of `run`.
  program.commandsGroup(GROUPS.machines);
  addContextCommands(program, io);
  addMachineCommands(program, io);
  addSystemdCommands(program, io);
  program.commandsGroup(GROUPS.other);
  addDemoCommand(program, io);
  addCompletionCommands(program, io);
  addHelpCommand(program);
  return program;
}

function addApplicationCommands(program: CliCommand, io: CliIo): void {
  program.commandsGroup(GROUPS.applications);
  addDeployCommand(program, io);
  addPsCommand(program, io);
  addProjectLogsCommand(program, io);
  addExecCommand(program, io);
  addOnceCommand(program, io);
  addRestartCommand(program, io);
  addCopyCommand(program, io);
  addPortForwardCommand(program, io);
  addEnvCommands(program, io);
  addStackCommands(program, io);
  addServiceCommands(program, io);
  addJobCommands(program, io);
}

/**
 * Adds `--json`, and the options that select a node or a project. These can be written before or
 * after the name of a command.
 */
function addCommonOptions(command: Command): void {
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
