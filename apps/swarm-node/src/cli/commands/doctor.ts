import type { Finding } from "@waggle/node/internal";
import type { Command } from "commander";
import type { Client } from "@waggle/client";
import { isUserContext, mapLimited } from "@waggle/client/internal";
import { printFindings, type ReportOptions } from "../../doctor/machine/report.ts";
import type { CliIo } from "../../io/cli-io.ts";
import { formatOption } from "../../io/output.ts";
import { DOCTOR_PATH_CONCURRENCY } from "../../limits.ts";
import {
  type CliCommand,
  clientSocketPath,
  dataDirectory,
  type GlobalOptions,
  selectContext,
} from "../context.ts";
import { findNode, NODE_NAME } from "../objects.ts";
import { engineSocket } from "../run-options.ts";

interface DoctorOptions extends GlobalOptions, ReportOptions {
  readonly listenAddr?: string;
  readonly manager: readonly string[];
  readonly engine?: string;
}

const ALL_HELP = "in a terminal, also list each check that has passed";

/** Adds `doctor` and its subcommands. */
export function addDoctorCommands(program: CliCommand, io: CliIo): void {
  const doctor = program
    .subcommand(
      "doctor",
      "check machines for problems, and suggest fixes. Checks this machine, or those of a" +
        " context; the node does not have to be running",
    )
    .option(
      "--listen-addr <address>",
      "listen address to check, as for `run`, if the node is not listening",
    )
    .listOption(
      "--manager <address>",
      "also check this manager, for example before joining (repeatable)",
    )
    .option("--engine <socket>", "Docker Engine socket, as for `run`")
    .option("--all", ALL_HELP)
    // A default would replace the format that a subcommand was given.
    .addOption(formatOption().default(undefined))
    // Without positional options, `doctor` would consume the options of its subcommands.
    .enablePositionalOptions()
    .action(async (_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<DoctorOptions>();
      const context = selectContext(options, io);
      if (context !== undefined) {
        const { checkAddresses, checkContext, checkUserContext } =
          await import("../../doctor/check-context.ts");
        const findings = await (isUserContext(context)
          ? checkUserContext(context, io)
          : checkContext(context, flagsOf(options), io));
        findings.push(...(await checkAddresses(context, io)));
        printFindings(findings, options, io);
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
      printFindings(findings, options, io);
    });
  const network = doctor
    .subcommand(
      "network",
      "test connectivity between nodes, and report what blocks it (managers only)",
    )
    .argument("[node]", `${NODE_NAME} (default: self)`)
    .argument("[other]", "the node at the other end (default: all other nodes)")
    .option("--all", ALL_HELP)
    .formatOption();
  network.clientAction(async (client, first?: string, second?: string) => {
    const options = network.optsWithGlobals<ReportOptions>();
    const paths = await checkSwarmNetwork(client, first, second);
    printFindings(paths, options, io);
  });
}

function flagsOf({ listenAddr, manager, engine }: DoctorOptions): string[] {
  return [
    ...(listenAddr === undefined ? [] : [`--listen-addr=${listenAddr}`]),
    ...manager.map((address) => `--manager=${address}`),
    ...(engine === undefined ? [] : [`--engine=${engine}`]),
  ];
}

/**
 * Lets a manager check the path between two nodes, or those between one node and all others.
 * @param first Default: the manager.
 */
async function checkSwarmNetwork(
  client: Client,
  first?: string,
  second?: string,
): Promise<Finding[]> {
  const findNodeId = async (name: string): Promise<string> => (await findNode(client, name)).ID;
  const all = async (): Promise<string[]> => (await client.nodes.list()).map(({ ID }) => ID);
  const ends = second === undefined ? await all() : [await findNodeId(second)];
  const from = await findNodeId(first ?? "self");
  const others = ends.filter((id) => id !== from);
  const results = await mapLimited(
    others.length === 0 ? [from] : others,
    DOCTOR_PATH_CONCURRENCY,
    (to) => client.nodes.checkPath(from, to),
  );
  // Every path repeats the findings about the first node, so remove duplicates.
  return [...new Map(results.flat().map((each) => [JSON.stringify(each), each])).values()];
}
