import { join, resolve, sep } from "node:path";
import { isRoot } from "@waggle/node/internal";
import type { Command, Option } from "commander";
import { restoreDockerSocket } from "@waggle/node/internal/host";
import { refusal } from "../../errors.ts";
import type { CliIo } from "../../io/cli-io.ts";
import { swarmNodeProgram } from "../../own-files.ts";
import { findSystemd, installUnit, uninstallUnit, UNIT } from "../../systemd/install.ts";
import { renderUnit } from "../../systemd/unit.ts";
import { type CliCommand, dataDirectory, type GlobalOptions, namedSocket } from "../context.ts";

interface InstallOptions extends GlobalOptions {
  readonly print: boolean;
  readonly takeDockerSocket: boolean;
}

const DOCKER_SOCKET_OFFER = `
Plain \`docker\` and \`docker -H ssh://…\` do not reach the swarm on this machine.
To change that, run this command again with --take-docker-socket.
`;

/**
 * `systemd`: runs the node as a system service. The command `service` is for services of the swarm.
 */
export function addSystemdCommands(program: CliCommand, io: CliIo): void {
  const group = program.subcommand("systemd", "run the node as a systemd service");
  const run = program.commands.find((command) => command.name() === "run");
  const options = run?.options.filter(({ hidden }) => !hidden) ?? [];
  const install = group
    .subcommand(
      "install",
      "start the node now and at every boot, with the options of `run`. Root gets a system service, other users get a user" +
        " service. Run it again to change the options; tasks keep running",
    )
    .flag("--print", "only print the unit file")
    .action(async (_options: unknown, command: Command) => {
      const { print, ...given } = command.optsWithGlobals<InstallOptions>();
      const unit = renderUnit({
        command: [...swarmNodeProgram(), "run", ...runArguments(command, options, given, io)],
        target: isRoot() ? "multi-user.target" : "default.target",
      });
      if (print) io.out(unit);
      else await installService(unit, io);
      if (!print && isRoot() && !given.takeDockerSocket) io.out(DOCKER_SOCKET_OFFER);
    });
  for (const option of options) install.addOption(option);
  group
    .subcommand(
      "uninstall",
      "stop the node and remove its unit. Its data is kept and its tasks keep running; to stop them, run `leave` first",
    )
    .action(async () => {
      const wasThere = await uninstallUnit(findSystemd(io));
      // A node that crashed has not restored Docker's socket.
      if (wasThere && isRoot()) await restoreDockerSocket();
      io.out(
        wasThere
          ? `Stopped the node and removed ${UNIT}. Its data and tasks are still there.\n`
          : `There is no ${UNIT}.\n`,
      );
    });
}

async function installService(unit: string, io: CliIo): Promise<void> {
  const target = findSystemd(io);
  if (swarmNodeProgram().some((part) => part.includes(`${sep}_npx${sep}`))) {
    throw refusal(
      "npx may delete this copy of swarm-node at any time. Nothing was changed. Install swarm-node with `npm install --global`" +
        " first. Without root, add `--prefix ~/.local`.",
    );
  }
  const isChanged = await installUnit(target, unit);
  const { folder, options } = target;
  const isUser = options.includes("--user");
  const start = isUser
    ? "when you log in. To run it always: loginctl enable-linger"
    : "at each boot";
  io.out(
    [
      isChanged
        ? `Wrote ${join(folder, UNIT)}. The node is running.`
        : "The node was already installed with these options. It is running.",
      `It starts ${start}.`,
      "",
      `Log:        journalctl ${[...options, "-u", UNIT].join(" ")}`,
      "Uninstall:  swarm-node systemd uninstall",
      "",
    ].join("\n"),
  );
}

/** The arguments of `run` for the unit, with absolute paths. */
function runArguments(
  command: Command,
  options: readonly Option[],
  given: GlobalOptions,
  io: CliIo,
): string[] {
  const socket = namedSocket(given, io);
  const paths = {
    "--data-dir": dataDirectory(given, io),
    ...(socket === undefined ? {} : { "--socket": socket }),
  };
  const others = options.flatMap((option) => {
    const name = option.attributeName();
    const flag = option.long ?? "";
    if (flag in paths || command.getOptionValueSource(name) !== "cli") return [];
    const value: unknown = command.getOptionValue(name);
    if (Array.isArray(value)) return value.map((each) => `${flag}=${String(each)}`);
    if (typeof value === "number") return [`${flag}=${value}`];
    if (typeof value !== "string") return [flag];
    const isPath = flag === "--engine" && value !== "none" && !value.startsWith("unix://");
    return [`${flag}=${isPath ? resolve(value) : value}`];
  });
  return [...Object.entries(paths).map(([flag, path]) => `${flag}=${resolve(path)}`), ...others];
}
