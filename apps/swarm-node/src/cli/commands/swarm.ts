import { isLoopback } from "@waggle/node/internal";
import { Argument, type Command, InvalidArgumentError, Option } from "commander";
import type { InfoJson, InitRequestJson, NodeSpecJson, SwarmSpecJson } from "@waggle/client";
import { type CliIo, type FormatOptions, print } from "../../io/cli-io.ts";
import { ago, counted, useCliTerms } from "../../io/output.ts";
import { readDurationMs } from "../arguments.ts";
import { type CliCommand, withClient } from "../context.ts";
import { recoverSwarm, type RecoveryOptions } from "./recovery.ts";

interface AddressOptions extends FormatOptions {
  readonly listenAddr?: string;
  readonly advertiseAddr?: string;
  readonly availability: NodeSpecJson["Availability"];
}

type JoinOptions = AddressOptions & { readonly token: string };

interface TokenOptions extends FormatOptions {
  readonly quiet: boolean;
  readonly rotate: boolean;
}

function membership(options: AddressOptions): InitRequestJson {
  const { listenAddr, advertiseAddr, availability } = options;
  return { ListenAddr: listenAddr, AdvertiseAddr: advertiseAddr, Availability: availability };
}

export function availabilityOption(help: string): Option {
  return new Option("--availability <availability>", help).choices(["active", "pause", "drain"]);
}

const AVAILABILITIES = "active: runs tasks; pause: gets no new tasks; drain: runs no tasks";

const ENCRYPT_HELP =
  "encrypt task traffic between nodes, in all networks; each node needs wireguard-tools and UDP port 4788";

export function listenOption(): Option {
  return new Option(
    "--listen-addr <address>",
    "address for connections from other nodes, if `run` had no --listen-addr: IP address or interface, with :port if it is" +
      " not 2377",
  );
}

export function advertiseOption(): Option {
  return new Option(
    "--advertise-addr <address>",
    "address that other nodes use for this one, if it differs from --listen-addr, such as a public address behind NAT",
  );
}

/** Adds `init`, `join`, `leave`, `join-token`, `update` and `info`. */
export function addSwarmCommands(program: CliCommand, io: CliIo): void {
  addInit(program, io);
  addJoin(program, io);
  program
    .subcommand(
      "leave",
      "leave the swarm. Stops this node's tasks, and deletes its keys and swarm state",
    )
    .flag("--force", "leave even if this node is a manager")
    .clientAction(async (client, { force }: { readonly force: boolean }) => {
      await client.swarm.leave({ force });
      io.out("Node left the swarm.\n");
    });
  program
    .subcommand("join-token", "print the command and token for joining the swarm")
    .addArgument(new Argument("<role>", "role of the new nodes").choices(["worker", "manager"]))
    .flag("-q, --quiet", "print only the token")
    .flag("--rotate", "generate a new token first; the old one becomes invalid")
    .formatOption()
    .clientAction(async (client, role: string, options: TokenOptions) => {
      const key = role === "worker" ? "Worker" : "Manager";
      if (options.rotate) {
        await client.swarm.update((spec) => spec, { [`rotate${key}Token`]: true });
      }
      const token = (await client.swarm.inspect()).JoinTokens[key];
      // Non-administrators receive this placeholder instead of a token.
      if (token === "only-for-administrators") {
        throw new Error("only administrators see the join tokens");
      }
      const managers = ((await client.info()).Swarm.RemoteManagers ?? []).map((peer) => peer.Addr);
      const text =
        `To add a ${role}, run on its machine:\n\n` +
        `    swarm-node join --token ${token} ${managers.join(" ")}\n` +
        loopbackNote(managers[0]);
      if (options.quiet) io.out(`${token}\n`);
      else print({ role, token, managers }, () => text, options, io);
    });
  addUpdateCommand(program, io);
  program
    .subcommand("info", "show this node's role and state")
    .printAction(renderInfo, (client) => client.info());
}

function addInit(program: CliCommand, io: CliIo): void {
  program
    .subcommand("init", "create a swarm with this node as its first manager")
    .addOption(listenOption())
    .addOption(advertiseOption())
    .addOption(availabilityOption(AVAILABILITIES).default("active"))
    .addOption(downAfterOption())
    .addOption(restartWaitOption())
    .option("--encrypt-networks", `${ENCRYPT_HELP} (the default)`)
    .option("--no-encrypt-networks", "send task traffic between nodes as plain text")
    .flag(
      "--force-new-cluster",
      "recover a swarm that permanently lost most managers: this node continues as the only manager, with all services. If the others are still running or come back, you will have two swarms",
    )
    .flag("--dry-run", "with --force-new-cluster: only print what would change")
    .formatOption()
    .action(async (options: AddressOptions & RecoveryOptions & Settings, command: Command) => {
      if (options.forceNewCluster) {
        if (command.getOptionValueSource("availability") !== "default") {
          command.error("error: --availability cannot be used with --force-new-cluster");
        }
        if (hasNodeTimeouts(options) || options.encryptNetworks !== undefined) {
          command.error("error: use `swarm-node update` after the recovery");
        }
        await withClient(command, io, (client) => recoverSwarm(client, options, io));
        return;
      }
      if (options.dryRun) command.error("error: --dry-run needs --force-new-cluster");
      await withClient(command, io, async (client) => {
        const request = { ...membership(options), Spec: nodeTimeoutsSpec(options) };
        const nodeId = await client.swarm.init({
          ...request,
          EncryptNetworks: options.encryptNetworks,
        });
        const { JoinTokens: tokens } = await client.swarm.inspect();
        const info = await client.info();
        const address = info.Swarm.RemoteManagers?.find((peer) => peer.NodeID === nodeId)?.Addr;
        const text =
          `Swarm initialised: this node (${nodeId}) is now a manager.\n\n` +
          `To add a worker, run on its machine:\n\n` +
          `    swarm-node join --token ${tokens.Worker} ${address ?? "HOST:PORT"}\n\n` +
          "To add a manager, run `swarm-node join-token manager` here. It prints the command.\n" +
          loopbackNote(address);
        const both = { worker: tokens.Worker, manager: tokens.Manager };
        print({ nodeId, address, tokens: both }, () => text, options, io);
      });
    });
}

function addJoin(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "join",
      "join a swarm. The token determines whether this node becomes a worker or a manager",
    )
    .argument("<host:port...>", "one or more managers of the swarm")
    .requiredOption("--token <token>", "join token; `swarm-node join-token` on a manager prints it")
    .addOption(listenOption())
    .addOption(advertiseOption())
    .addOption(availabilityOption(AVAILABILITIES).default("active"))
    .formatOption()
    .clientAction(async (client, RemoteAddrs: string[], options: JoinOptions) => {
      await client.swarm.join({ ...membership(options), RemoteAddrs, JoinToken: options.token });
      const { NodeID: nodeId, ControlAvailable: isManager } = (await client.info()).Swarm;
      const role = isManager ? "manager" : "worker";
      const text = `This node (${nodeId}) joined the swarm as a ${role}.\n`;
      print({ nodeId, role }, () => text, options, io);
    });
}

/**
 * Warns about a loopback address, with which the printed join command would not work on other
 * machines.
 */
function loopbackNote(address: string | undefined): string {
  if (address === undefined || !isLoopback(address.replace(/^\[|]?:\d+$/g, ""))) return "";
  return (
    "\nThis manager listens on loopback, so only nodes on this machine can join. For a swarm of several machines, leave this" +
    " swarm, and start the node with `swarm-node run --listen-addr HOST:PORT`.\n"
  );
}

function renderInfo({ Swarm: swarm }: InfoJson): string {
  const lines = [`State:     ${swarm.LocalNodeState}`];
  if (swarm.NodeID !== "") {
    lines.push(
      `Node:      ${swarm.NodeID}`,
      `Role:      ${swarm.ControlAvailable ? "manager" : "worker"}`,
      `Managers:  ${(swarm.RemoteManagers ?? []).map((peer) => peer.Addr).join(", ")}`,
    );
  }
  if (swarm.Nodes !== undefined) {
    lines.push(`Nodes:     ${swarm.Nodes} (${counted(swarm.Managers ?? 0, "manager")})`);
  }
  if (swarm.Raft !== undefined) lines.push(`Raft:      ${raftLine(swarm.Raft)}`);
  if (swarm.AloneSince !== undefined) {
    const since = `${swarm.AloneSince.replace(/\.\d+/, "")} (${ago(swarm.AloneSince)})`;
    lines.push(`Alone:     since ${since}. For the tasks here, run \`swarm-node node ps\`.`);
  }
  if (swarm.Error !== "") lines.push(`Error:     ${useCliTerms(swarm.Error)}`);
  return `${lines.join("\n")}\n`;
}

/** Describes this manager's Raft state in one line. */
export function raftLine(raft: NonNullable<InfoJson["Swarm"]["Raft"]>): string {
  const onOff = (on: boolean): string => (on ? "on" : "off");
  const learners = raft.Learners === 0 ? "" : `, ${counted(raft.Learners, "learner")}`;
  return (
    `${raft.Role}, term ${raft.Term}; ${counted(raft.Voters, "voter")}${learners};` +
    ` pre-vote ${onOff(raft.PreVote)}, quorum check ${onOff(raft.CheckQuorum)}`
  );
}

/** How long the swarm waits for its nodes, in milliseconds. */
export interface NodeTimeouts {
  readonly downAfter?: number;
  readonly restartWait?: number;
}

interface Settings extends NodeTimeouts {
  readonly encryptNetworks?: boolean;
  readonly pinVolumes?: boolean;
  /** In milliseconds. 0: none is expected. */
  readonly expectBackup?: number;
}

function downAfterOption(): Option {
  return new Option(
    "--down-after <duration>",
    "delay between a node crash and the replacement of its tasks (initially 2.5s)",
  ).argParser(readTimeout);
}

function restartWaitOption(): Option {
  return new Option(
    "--restart-wait <duration>",
    "how long to wait for a node to return after a graceful shutdown (initially 60s)",
  ).argParser(readTimeout);
}

/**
 * Converts the node timeouts to a partial swarm spec. The API leaves omitted timeouts unchanged.
 */
function nodeTimeoutsSpec({ downAfter, restartWait }: NodeTimeouts): SwarmSpecJson {
  const nanoseconds = (ms: number | undefined, factor: number): number | undefined =>
    ms === undefined ? undefined : Math.round(ms) * factor * 1e6;
  return {
    Dispatcher: {
      HeartbeatPeriod: nanoseconds(downAfter, 2),
      RestartPeriod: nanoseconds(restartWait, 1),
    },
  };
}

/** Adds `update`. */
function addUpdateCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "update",
      "change swarm settings. These cover node timeouts, volume pinning, network encryption and the expected backup interval",
    )
    .addOption(downAfterOption())
    .addOption(restartWaitOption())
    .option(
      "--pin-volumes",
      "keep tasks on the node that stores their local volumes, even without the waggle.pin-volumes label",
    )
    .option(
      "--no-pin-volumes",
      "pin only the volumes of services with that label (the initial setting); existing pins are kept",
    )
    .option("--encrypt-networks", `${ENCRYPT_HELP}; traffic continues meanwhile`)
    .option(
      "--no-encrypt-networks",
      "encrypt only new networks with the option encrypted; existing networks stay encrypted",
    )
    .option(
      "--expect-backup <duration>",
      "report a problem if no backup is taken within this interval, such as 24h; 0 disables it (the initial setting)",
      readInterval,
    )
    .action(async (options: Settings, command: Command) => {
      const { pinVolumes: PinVolumes, encryptNetworks: EncryptNetworks } = options;
      const ExpectBackup =
        options.expectBackup === undefined ? undefined : Math.round(options.expectBackup) * 1e6;
      if (
        !hasNodeTimeouts(options) &&
        (PinVolumes ?? EncryptNetworks ?? ExpectBackup) === undefined
      ) {
        command.error(
          "error: use --down-after or --restart-wait, or --pin-volumes or --no-pin-volumes, or --encrypt-networks or --no-encrypt-networks, or --expect-backup",
        );
      }
      await withClient(command, io, async (client) => {
        await client.swarm.update((spec) => ({
          ...spec,
          ...nodeTimeoutsSpec(options),
          PinVolumes,
          EncryptNetworks,
          ExpectBackup,
        }));
        if (EncryptNetworks !== true) return;
        const { awaitEncryption } = await import("@waggle/machines");
        await awaitEncryption(client);
      });
      io.out("Swarm updated.\n");
    });
}

function hasNodeTimeouts({ downAfter, restartWait }: NodeTimeouts): boolean {
  return downAfter !== undefined || restartWait !== undefined;
}

function readInterval(text: string): number {
  const ms = text === "0" ? 0 : readDurationMs(text);
  if (ms === undefined) throw new InvalidArgumentError("Expected a duration such as 24h, or 0.");
  return ms;
}

/** Parses a timeout. Rejects 0, which the API would treat as unset. */
function readTimeout(text: string): number {
  const ms = readDurationMs(text) ?? 0;
  if (ms < 1) throw new InvalidArgumentError("Expected a duration above 0, such as 10s or 2m.");
  return ms;
}
