import { json } from "node:stream/consumers";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { Client } from "@waggle/client";
import {
  currentContext,
  findContext,
  isUserContext,
  LOCAL,
  readContextName,
  readContexts,
  readSshAddress,
} from "@waggle/client/internal";
import type * as Machines from "@waggle/machines";
import { type CliIo, explainInterrupt, type FormatOptions, print } from "../../io/cli-io.ts";
import { describeUse } from "../../io/describe.ts";
import { jsonOption, oneLine } from "../../io/output.ts";
import { sessionOf } from "../../io/session.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { type CliCommand, clientSocketPath, type GlobalOptions, withClient } from "../context.ts";
import { count } from "../service-options/values.ts";
import { confirmNodeRemoval, YES_OPTION_HELP } from "./confirm-deletion.ts";
import { advertiseOption, listenOption } from "./swarm.ts";

const DEFAULT_CONTEXT = "default";
const ROLES = ["manager", "worker"];
const MACHINE = "node host name, node ID, or USER@HOST";
const INTERRUPTED = "interrupted. Run the command again to complete it.";

interface RemoveFlags {
  readonly force: boolean;
  readonly yes: boolean;
}

type Flags = Omit<Machines.AddOptions, "release"> & {
  readonly context?: string;
  readonly force?: boolean;
  readonly parallelism?: number;
  readonly hold?: boolean;
  readonly finalize?: boolean;
  readonly rollback?: boolean;
};

/** `machine add | ls | update | rm`, and the hidden commands that these run on a machine. */
export function addMachineCommands(program: CliCommand, io: CliIo): void {
  const group = program.subcommand("machine", "add, update and remove machines over SSH");
  addAddCommand(group, io);
  group
    .listCommand("list the swarm's machines with their SSH addresses and releases")
    .formatOption()
    .addOption(jsonOption())
    .action(async (options: FormatOptions, command: Command) => {
      const { listMachines } = await import("@waggle/machines");
      const rows = await listMachines(sessionOfCommand(command, io));
      print(rows, renderMachines, options, io);
      for (const { hostname, problem } of rows) {
        if (problem !== undefined) io.err(`${oneLine(`${hostname}: ${problem}`)}\n`);
      }
    });
  group
    .subcommand(
      "update",
      "install this release on all machines, workers first and the leader last. Stops at the first failure; tasks keep running",
    )
    .argument("[machine...]", `machines to update: ${MACHINE}`)
    .flag(
      "-f, --force",
      "update even if an application cluster is missing a member, or an embedded node reports an old version",
    )
    .option("--install", "install WireGuard and a library for Node.js, if needed (default: ask)")
    .option(
      "--no-encrypt",
      "keep the plain networks of a swarm from an earlier release (default: encrypt them)",
    )
    .option(
      "--parallelism <number>",
      "number of workers to update at once; 0: all. Managers are updated one at a time (default: 1)",
      count,
    )
    .flag(
      "--hold",
      "hold the state version and keep the current release, so that --rollback can undo the update",
    )
    .addOption(
      new Option("--rollback", "return to the release from before the held update").conflicts(
        "hold",
      ),
    )
    .addOption(
      new Option(
        "--finalize",
        "end the hold and enable new features. This cannot be undone",
      ).conflicts(["hold", "rollback"]),
    )
    .addOption(nodeArchiveOption())
    .action((names: string[], _options: unknown, command: Command) =>
      runMachineOperation(command, io, ({ rollBackMachines, updateMachines }, options, session) =>
        (options.rollback === true ? rollBackMachines : updateMachines)(names, options, session),
      ),
    );
  group
    .removeCommand(
      "drain and demote a machine, remove it from the swarm, and uninstall Waggle. A worker that was added without --role takes the place of a manager. Docker and its volumes are kept",
    )
    .argument("<machine>", MACHINE)
    .flag(
      "-f, --force",
      "remove the machine even if services need it, it is lost, or it is the last one",
    )
    .flag("-y, --yes", YES_OPTION_HELP)
    .action((name: string, flags: RemoveFlags, command: Command) =>
      runRemoval(name, flags, command, io),
    );
  addHiddenCommands(group, io);
}

async function runRemoval(
  name: string,
  { force, yes }: RemoveFlags,
  command: Command,
  io: CliIo,
): Promise<void> {
  const beforeForcedRemoval = (client: Client, nodeId: string): Promise<void> =>
    confirmNodeRemoval({ client, io, yes }, nodeId);
  const { addressIn, removeLostMachine } = await import("@waggle/machines");
  if (addressIn(name) !== undefined || hasSshContext(command, io)) {
    return runMachineOperation(command, io, ({ removeMachine }, options, session) =>
      removeMachine(name, { ...options, beforeForcedRemoval }, session),
    );
  }
  await withClient(command, io, (client) =>
    removeLostMachine(client, name, { force, beforeForcedRemoval }, sessionOf(LOCAL, io)),
  ).catch(explainInterrupt(io, INTERRUPTED));
}

/** False on a manager that has no context, and with the context of a user. */
function hasSshContext(command: Command, io: CliIo): boolean {
  const options = command.optsWithGlobals<GlobalOptions>();
  if ((options.socket ?? options.dataDir) !== undefined || options.context === LOCAL) return false;
  const { context: name } = sessionOfCommand(command, io);
  const context =
    name === DEFAULT_CONTEXT && options.context === undefined
      ? readContexts(io.env).all.find((each) => each.name === name)
      : findContext(name, io.env);
  return context !== undefined && !isUserContext(context);
}

function addAddCommand(group: CliCommand, io: CliIo): void {
  group
    .subcommand(
      "add",
      "install Node.js and this release on a machine, start its node, and create or join the" +
        " context's swarm. Run it again to update the machine; tasks keep running",
    )
    .argument("<user@host>", "SSH destination, with :port if it is not 22")
    .option(
      "--context <context>",
      `the swarm's context, which is created if necessary (default: the current one, or "${DEFAULT_CONTEXT}")`,
    )
    .choiceOption("--role <role>", "node role (default: manager, until the swarm has three)", ROLES)
    .addOption(listenOption())
    .addOption(advertiseOption())
    .option(
      "--install",
      "install Docker and other missing programs from the distribution (default: ask)",
    )
    .option("--no-install", "do not install missing programs")
    .option(
      "--open-ports",
      "add the swarm's rules to ufw or firewalld, on the new machine and the existing ones (default: ask)",
    )
    .option("--no-open-ports", "do not read or change firewall rules")
    .option(
      "--encrypt",
      "encrypt task traffic in a new swarm (the default), and fail without WireGuard",
    )
    .option("--no-encrypt", "in a new swarm, send task traffic between machines as plain text")
    .option("--no-sudo", "run the node as the SSH user, without overlay networks")
    .addOption(nodeArchiveOption())
    .action(async (machine: string, _options: unknown, command: Command) => {
      const address = readSshAddress(machine);
      if (address.socket !== undefined) {
        throw new InvalidArgumentError("the node gets the usual socket: leave out the path.");
      }
      const { current, all } = readContexts(io.env);
      await runMachineOperation(command, io, async ({ addMachine }, options, session) => {
        const context = readContextName(session.context);
        const isNew = current !== context || !all.some(({ name }) => name === context);
        const onContext = isNew ? () => io.out(describeUse(context, io)) : undefined;
        await addMachine(address, { ...options, onContext }, session);
      });
    });
}

function nodeArchiveOption(): Option {
  return new Option(
    "--node-archive <file>",
    "official Node.js .tar.gz archive to install instead of downloading one",
  );
}

function addHiddenCommands(group: CliCommand, io: CliIo): void {
  const printResult = async (work: () => Promise<unknown>): Promise<void> => {
    // Import this before the work, because `uninstall` deletes this program's files.
    const { LINE_MARK } = await import("@waggle/machines");
    io.out(`\n${LINE_MARK}result ${JSON.stringify(await work())}\n`);
  };
  group
    .command("setup", { hidden: true })
    .description("start the node from a release that `machine add` has copied here")
    .action(async () => {
      const { setUpMachine } = await import("../../machine/setup.ts");
      await printResult(async () =>
        setUpMachine((await json(process.stdin)) as Machines.SetupRequest, io),
      );
    });
  group
    .command("uninstall", { hidden: true })
    .description("remove everything that `machine add` has installed here")
    .action(async () => {
      const { uninstallMachine } = await import("../../machine/uninstall.ts");
      await printResult(() => uninstallMachine(io));
    });
}

function sessionOfCommand(command: Command, io: CliIo): Machines.Session {
  const current = currentContext(io.env);
  const { context = current === LOCAL ? DEFAULT_CONTEXT : current } =
    command.optsWithGlobals<Flags>();
  return sessionOf(context === LOCAL ? readContextName(context) : context, io);
}

async function runMachineOperation(
  command: Command,
  io: CliIo,
  work: (
    machines: typeof Machines,
    options: Flags & { readonly release: Machines.Release },
    session: Machines.Session,
  ) => Promise<void>,
): Promise<void> {
  const session = sessionOfCommand(command, io);
  const { packRelease } = await import("../../machine/release.ts");
  const options = { ...command.optsWithGlobals<Flags>(), release: await packRelease() };
  await work(await import("@waggle/machines"), options, session).catch(
    explainInterrupt(io, INTERRUPTED),
  );
}

function renderMachines(machines: readonly Machines.MachineRow[], options?: TableOptions): string {
  const rows = machines.map(
    ({ hostname, ssh = "", role, state, availability, address, release = "", nodeJs = "" }) => [
      hostname,
      ssh.replace("ssh://", ""),
      role,
      availability === "active" ? state : `${state}, ${availability}`,
      address,
      release,
      nodeJs,
    ],
  );
  return renderTable(
    ["HOSTNAME", "SSH", "ROLE", "STATUS", "ADDRESS", "RELEASE", "NODE.JS"],
    rows,
    options,
  );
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
