// Parsers for the more complex options of `run`: the Engine, generic resources, and the listeners
// for remote users.
import { statSync } from "node:fs";
import { isIP } from "node:net";
import { resolve } from "node:path";
import { InvalidArgumentError } from "commander";
import type { NodeOptions, UserSettings } from "@waggle/node";
import {
  awaitEngine,
  behindNode,
  DEFAULT_HTTPS_DASHBOARD_PORT,
  DEFAULT_USER_PORT,
  type EngineSearch,
  findEngine,
  MOVED_ENGINE_SOCKET,
} from "@waggle/node/internal/host";
import type { GenericResource } from "@waggle/swarm-state";
import type { CliIo } from "../io/cli-io.ts";
import type { CliCommand } from "./context.ts";

/** Reads the option `--engine`. Without it, looks for an Engine. @throws InvalidArgumentError */
export async function engineSocket(
  given: string | undefined,
  search: EngineSearch,
): Promise<string | undefined> {
  if (given === "none") return undefined;
  if (given === undefined) return findEngine(search);
  const path = behindNode(resolve(given.replace(/^unix:\/\//, "")));
  // If there is no file yet, the Engine may start later.
  const isOther = statSync(path, { throwIfNoEntry: false })?.isSocket() === false;
  if (given !== "" && !isOther) return path;
  throw new InvalidArgumentError(
    `--engine needs the Unix socket of a Docker Engine, or none: "${given}" is not a socket.`,
  );
}

/**
 * Selects a node's Docker Engine. If none is found or specified, `lateEngine` keeps polling for
 * one.
 *
 * @throws InvalidArgumentError
 */
export async function selectNodeEngine(
  options: { readonly engine?: string; readonly takeDockerSocket: boolean },
  ownSocket: string,
  { env, signal }: CliIo,
): Promise<Pick<NodeOptions, "engineSocket" | "lateEngine">> {
  // Look only at the moved socket. A newly started Engine owns the default socket briefly, until
  // the node takes it over.
  const usualSocket = options.takeDockerSocket ? MOVED_ENGINE_SOCKET : undefined;
  const search = { env, ownSocket, usualSocket };
  const found = await engineSocket(options.engine, search);
  if (found !== undefined || options.engine !== undefined) return { engineSocket: found };
  return { engineSocket: undefined, lateEngine: awaitEngine(() => findEngine(search), signal) };
}

/**
 * Reads the values of `--node-generic-resource`, as in Docker: `SSD=3` is a number of units,
 * `GPU=UUID1` names one. An option may have several values, separated by commas.
 */
export function readGenericResources(options: readonly string[]): readonly GenericResource[] {
  const byKind = new Map<string, GenericResource>();
  for (const text of options.flatMap((option) => option.split(","))) {
    const [, kind = "", value = ""] = /^([^\s=,]{1,255})=([^\s=,]{1,255})$/.exec(text.trim()) ?? [];
    if (kind === "") {
      throw new InvalidArgumentError(
        `--node-generic-resource "${text}": write KIND=NUMBER, such as SSD=3, or KIND=NAME for each named unit, such as GPU=UUID1.`,
      );
    }
    byKind.set(kind, withUnit(byKind.get(kind), kind, value));
  }
  return [...byKind.values()];
}

function withUnit(
  known: GenericResource | undefined,
  kind: string,
  value: string,
): GenericResource {
  const isNumber = /^\d{1,9}$/.test(value);
  if (known === undefined && isNumber) return { kind, count: Number(value) };
  const names = known === undefined ? [] : known.names;
  if (isNumber || names === undefined) {
    throw new InvalidArgumentError(
      `--node-generic-resource: ${kind} has several values, and one of them is a number. Give one number, or the name of each unit.`,
    );
  }
  if (names.includes(value)) {
    throw new InvalidArgumentError(`--node-generic-resource: ${kind}=${value} is there twice.`);
  }
  return { kind, count: names.length + 1, names: [...names, value] };
}

/** The options of `run` for the ports that a manager opens while the swarm has users. */
export interface UserPortOptions {
  readonly userAddr?: string;
  readonly dashboardHttpsAddr?: string;
  readonly publicName: readonly string[];
}

const HOST = /^[a-z\d][\w.-]{0,252}$/i;

export function withUserOptions(command: CliCommand): CliCommand {
  const form = (port: number): string =>
    `a port, IP address or interface with :port, or none (default: port ${port} at the host of --listen-addr)`;
  return command
    .option(
      "--user-addr <address>",
      `address of a manager's TLS API, open while the swarm has users: ${form(DEFAULT_USER_PORT)}`,
      readAddress,
    )
    .option(
      "--dashboard-https-addr <address>",
      `address of the HTTPS dashboard for users: ${form(DEFAULT_HTTPS_DASHBOARD_PORT)}`,
      readAddress,
    )
    .listOption(
      "--public-name <host>",
      "host name or IP address at which users reach this machine, if it differs from --advertise-addr; invitations and links" +
        " use the first (repeatable)",
      (name) => [readName(name)],
    );
}

export function userSettings(options: UserPortOptions): UserSettings {
  const { userAddr, dashboardHttpsAddr, publicName } = options;
  return { address: userAddr, dashboardAddress: dashboardHttpsAddr, publicNames: publicName };
}

/** Validates an address now, because its port may not open until months later. */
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
