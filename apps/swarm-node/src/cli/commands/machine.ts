import { json } from "node:stream/consumers";
import { type Command, InvalidArgumentError } from "commander";
import { currentContext, LOCAL, readContextName, readSshAddress } from "@waggle/client/internal";
import { type CliIo, explainInterrupt } from "../../io/cli-io.ts";
import type { MachineOptions } from "../../machine/add-machine.ts";
import type { SetupRequest } from "../../machine/setup.ts";
import { type CliCommand, clientSocketPath } from "../context.ts";
import { advertiseOption, listenOption } from "./swarm.ts";

const DEFAULT_CONTEXT = "default";
const ROLES = ["manager", "worker"];

/** `machine add`, and the hidden command that it runs on the machine. */
export function addMachineCommands(program: CliCommand, io: CliIo): void {
  const group = program.subcommand("machine", "set up other machines over ssh");
  group
    .subcommand(
      "add",
      "install this release on a machine, start its node, and create the swarm of the context or join it. Run it again to" +
        " update the machine; tasks continue to run",
    )
    .argument("<user@host>", "the machine, with :port if ssh does not use 22; it needs Node")
    .option(
      "--context <context>",
      `the swarm's context, which is created if necessary (default: the current one, or "${DEFAULT_CONTEXT}")`,
    )
    .choiceOption("--role <role>", "(default: manager, until the swarm has three)", ROLES)
    .addOption(listenOption())
    .addOption(advertiseOption())
    .action(async (machine: string, _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<Partial<MachineOptions>>();
      const address = readSshAddress(machine);
      if (address.socket !== undefined)
        throw new InvalidArgumentError("the node gets the usual socket: leave out the path.");
      const current = currentContext(io.env);
      const name = options.context ?? (current === LOCAL ? DEFAULT_CONTEXT : current);
      const { addMachine } = await import("../../machine/add-machine.ts");
      await addMachine(address, { ...options, context: readContextName(name) }, io).catch(
        explainInterrupt(io, "interrupted. Run the command again to complete it."),
      );
    });
  group
    .command("setup", { hidden: true })
    .description("start the node from a release that `machine add` has copied here")
    .action(async () => {
      const { setUpMachine } = await import("../../machine/setup.ts");
      const result = await setUpMachine((await json(process.stdin)) as SetupRequest, io);
      io.out(`\n${JSON.stringify(result)}\n`);
    });
}

/** `dial-stdio` with options. Without them, `main.ts` runs it. */
export function addDialStdioCommand(program: CliCommand, io: CliIo): void {
  program
    .command("dial-stdio", { hidden: true })
    .description("connect standard input and output to the node's socket; contexts run it over ssh")
    .action(async (_options: unknown, command: Command) => {
      const { dialStdio } = await import("../../remote/dial-stdio.ts");
      io.signal.addEventListener("abort", () => process.exit());
      await dialStdio([clientSocketPath(command.optsWithGlobals(), io)]);
    });
}
