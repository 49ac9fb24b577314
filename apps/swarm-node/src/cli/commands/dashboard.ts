import { write } from "node:fs";
import { isatty } from "node:tty";
import { type Command, InvalidArgumentError, Option } from "commander";
import { isUserContext, type SshContext } from "@waggle/client/internal";
import type { DashboardSettings } from "@waggle/node";
import { DASHBOARD_HOST, DEFAULT_DASHBOARD_PORT } from "@waggle/node/internal/host";
import { type CliIo, type FormatOptions, print } from "../../io/cli-io.ts";
import { loadDashboardPage } from "../../own-files.ts";
import { type CliCommand, selectContext, withClient } from "../context.ts";

const STDOUT = 1;

/** `dashboard`: prints the link. */
export function addDashboardCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "dashboard",
      "print the link to the web dashboard. Its token grants control of the swarm; in a" +
        " user's context, the token has that user's role and expires",
    )
    .formatOption()
    .action(async (options: FormatOptions, command: Command) => {
      const context = selectContext(command.optsWithGlobals(), io);
      const url = await (context === undefined || isUserContext(context)
        ? withClient(command, io, ({ swarm }) => swarm.dashboardLink())
        : forwardDashboard(context, io));
      print({ url }, () => `${url}\n`, options, io);
    });
}

/**
 * Forwards a local port to the dashboard, and resolves to its link. The listener keeps the process
 * alive.
 */
async function forwardDashboard(context: SshContext, io: CliIo): Promise<string> {
  const { Ssh, withMachines } = await import("@waggle/client/internal/machines");
  const { forwardPort } = await import("../../remote/forward-port.ts");
  const machines = context.machines.map((address) => new Ssh(address, io.env));
  return withMachines(machines, io.signal, async (client) => {
    const link = new URL(await client.swarm.dashboardLink());
    const ssh = client.machine();
    link.port = String(await forwardPort(ssh, link.host, io));
    io.err(`The link leads to ${ssh.address.url} until you press Ctrl-C.\n`);
    return link.href;
  });
}

/** The `--dashboard-addr` option of `run`. */
export function dashboardOption(): Option {
  return new Option(
    "--dashboard-addr <address>",
    `address of the dashboard while this node is a manager: ${DASHBOARD_HOST}:PORT, or none (default: port` +
      ` ${DEFAULT_DASHBOARD_PORT}, or the next free one)`,
  ).argParser(readDashboardAddress);
}

/** Reads `--dashboard-addr`. Returns the port, or `none`. @throws InvalidArgumentError */
export function readDashboardAddress(given: string): string {
  if (given === "none") return given;
  const port = /^(?:(?:127\.0\.0\.1|localhost):)?(\d{1,5})$/.exec(given)?.[1];
  if (port !== undefined && Number(port) <= 65_535) return port;
  throw new InvalidArgumentError(
    `use ${DASHBOARD_HOST}:PORT, a port, or none. This port is not encrypted, so it listens only on loopback. From` +
      ` another machine, use HTTPS as a user (\`swarm-node user add\`), or a tunnel: ssh -L PORT:${DASHBOARD_HOST}:PORT MANAGER`,
  );
}

/** Builds the node's dashboard settings. `port` is the parsed value of `--dashboard-addr`. */
export function dashboardSettings(
  port: string | undefined,
  socketPath: string,
): DashboardSettings | undefined {
  if (port === "none") return undefined;
  return {
    port: port === undefined ? undefined : Number(port),
    socketPath,
    onLink: printLink,
    loadPage: loadDashboardPage,
  };
}

/**
 * Prints the dashboard link. The token is included only in a terminal, because other users may be
 * able to read a log.
 */
function printLink(link: string): void {
  const shown = isatty(STDOUT)
    ? link
    : `${new URL(link).origin} (\`swarm-node dashboard\` prints the link with its token)`;
  // Avoids `process.stdout`, whose errors exit the process. The reader may have closed the pipe
  // long ago.
  write(STDOUT, `dashboard: ${shown}\n`, () => undefined);
}
