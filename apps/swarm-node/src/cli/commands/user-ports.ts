import { isIP } from "node:net";
import { type Command, InvalidArgumentError } from "commander";
import type { UserSettings } from "@waggle/node";
import { DEFAULT_HTTPS_DASHBOARD_PORT, DEFAULT_USER_PORT } from "@waggle/node/host";

/** The options of `run` for the ports that a manager opens while the swarm has users. */
export interface UserPortOptions {
  readonly userAddr?: string;
  readonly dashboardHttpsAddr?: string;
  readonly publicName: readonly string[];
}

const HOST = /^[a-z\d][\w.-]{0,252}$/i;

export function withUserOptions(command: Command): Command {
  const form = (port: number): string =>
    `a port, IP address or interface with :port, or none (default: port ${port} at the host of --listen-addr)`;
  return command
    .option(
      "--user-addr <address>",
      `where a manager serves users over TLS, while there are any: ${form(DEFAULT_USER_PORT)}`,
      readAddress,
    )
    .option(
      "--dashboard-https-addr <address>",
      `where it serves their dashboard: ${form(DEFAULT_HTTPS_DASHBOARD_PORT)}`,
      readAddress,
    )
    .option(
      "--public-name <host>",
      "host name or IP address at which users reach this machine, if it is not that of --advertise-addr; invitations and links" +
        " have the first (repeatable)",
      (name: string, others: readonly string[]) => [...others, readName(name)],
      [],
    );
}

export function userSettings(options: UserPortOptions): UserSettings {
  const { userAddr, dashboardHttpsAddr, publicName } = options;
  return { address: userAddr, dashboardAddress: dashboardHttpsAddr, publicNames: publicName };
}

/** The ports may open months later, so a typing error must show now. */
function readAddress(text: string): string {
  if (isIP(text) === 6) return text;
  const [, host, port = "0"] =
    /^():?(\d+)$/.exec(text) ?? /^(\[[\da-f:.]+\]|[\w.-]+)(?::(\d+))?$/i.exec(text) ?? [];
  if (host !== undefined && Number(port) <= 65_535) return host === "" ? port : text;
  throw new InvalidArgumentError("write a port, HOST:PORT, or none.");
}

function readName(text: string): string {
  if (HOST.test(text) || (isIP(text) === 6 && !text.includes("%"))) return text;
  throw new InvalidArgumentError("write a host name or an IP address, without a port.");
}
