import type { Command } from "commander";
import { checkSwarmNetwork } from "../../doctor/check-swarm.ts";
import { printFindings } from "../../doctor/print-findings.ts";
import { isUserContext } from "../../../../../packages/client/src/contexts/store.ts";
import {
  type CliIo,
  clientSocketPath,
  dataDirectory,
  type GlobalOptions,
  selectContext,
  withClient,
} from "../context.ts";
import { collect, type Format, type FormatOptions, formatOption } from "../../io/output.ts";
import { NODE_NAME } from "../objects.ts";
import { engineSocket } from "../engine-option.ts";

interface DoctorOptions extends GlobalOptions {
  readonly listenAddr?: string;
  readonly manager: readonly string[];
  readonly engine?: string;
  readonly format?: Format;
}

/** Adds `doctor` and its subcommands. */
export function addDoctorCommands(program: Command, io: CliIo): void {
  const doctor = program
    .command("doctor")
    .description(
      "find what is wrong with this machine or those of a context, and print the commands that fix it; the node need not run",
    )
    .option("--listen-addr <address>", "as for `run`, if the node does not listen now")
    .option(
      "--manager <address>",
      "check this manager too, such as before a join (repeatable)",
      collect,
      [],
    )
    .option("--engine <socket>", "as for `run`")
    // A default would replace the format that a subcommand was given.
    .addOption(formatOption().default(undefined))
    // Otherwise this command would take the options of its subcommands.
    .enablePositionalOptions()
    .action(async (_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<DoctorOptions>();
      const context = selectContext(options, io);
      if (context !== undefined) {
        const { checkContext } = await import("../../doctor/check-context.ts");
        const { checkUserContext } = await import("../../doctor/check-user-context.ts");
        const findings = await (isUserContext(context)
          ? checkUserContext(context, io)
          : checkContext(context, flagsOf(options), io));
        printFindings(findings, options.format ?? "table", io);
        return;
      }
      const { checkMachine } = await import("../../doctor/machine/check-machine.ts");
      const findings = await checkMachine({
        dataDirectory: dataDirectory(options, io),
        socketPath: clientSocketPath(options, io),
        listenAddress: options.listenAddr,
        managers: options.manager,
        engine: {
          socket: await engineSocket(options.engine, { env: io.env }),
          isGiven: options.engine !== undefined,
        },
      });
      printFindings(findings, options.format ?? "table", io);
    });
  const command = doctor
    .command("network")
    .description("send probes between nodes, and name what blocks them; run it on a manager")
    .argument("[node]", `${NODE_NAME} (default: self)`)
    .argument("[other]", "the node at the other end (default: each other node)")
    .addOption(formatOption());
  command.action(async (first: string | undefined, second: string | undefined) => {
    const options = command.optsWithGlobals<FormatOptions>();
    const findings = await withClient(command, io, (client) =>
      checkSwarmNetwork(client, first, second),
    );
    printFindings(findings, options.format, io);
  });
}

function flagsOf({ listenAddr, manager, engine }: DoctorOptions): string[] {
  return [
    ...(listenAddr === undefined ? [] : [`--listen-addr=${listenAddr}`]),
    ...manager.map((address) => `--manager=${address}`),
    ...(engine === undefined ? [] : [`--engine=${engine}`]),
  ];
}
