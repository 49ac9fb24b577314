import { type Command, Option } from "commander";
import * as z from "zod";
import { infoSchema, nothing, swarmSchema } from "../api-types.ts";
import { isLoopback } from "@waggle/node/host";
import { type CliIo, type GlobalOptions, withClient } from "../context.ts";
import { counted, type Format, formatOption, renderJson } from "../output.ts";
import { useCliTerms } from "../cli-terms.ts";
import { updateSwarm } from "../update-swarm.ts";
import {
  addUpdateCommand,
  downAfterOption,
  hasNodeWaits,
  type NodeWaits,
  nodeWaitsSpec,
  restartWaitOption,
} from "./node-waits.ts";
import { type RecoveryOptions, recoverSwarm } from "./recovery.ts";

interface AddressOptions extends GlobalOptions {
  readonly listenAddr?: string;
  readonly advertiseAddr?: string;
  readonly availability: string;
  readonly format: Format;
}

function availabilityOption(): Option {
  return new Option(
    "--availability <availability>",
    "active: runs tasks; pause: gets no new tasks; drain: runs no tasks",
  )
    .choices(["active", "pause", "drain"])
    .default("active");
}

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
    "address that other nodes use for this one, if it differs from --listen-addr, such as a host name or a router's address",
  );
}

/** Adds `init`, `join`, `leave`, `join-token`, `update` and `info`. */
export function addSwarmCommands(program: Command, io: CliIo): void {
  addInit(program, io);
  addJoin(program, io);
  addLeave(program, io);
  addJoinToken(program, io);
  addUpdateCommand(program, io);
  addInfo(program, io);
}

function addInit(program: Command, io: CliIo): void {
  program
    .command("init")
    .description("create a swarm with this node as its first manager")
    .addOption(listenOption())
    .addOption(advertiseOption())
    .addOption(availabilityOption())
    .addOption(downAfterOption())
    .addOption(restartWaitOption())
    .option(
      "--force-new-cluster",
      "recover a swarm that permanently lost most managers: this node continues as the only manager, with all services",
      false,
    )
    .option("--dry-run", "with --force-new-cluster: only print what would change", false)
    .addOption(formatOption())
    .action(async (_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<AddressOptions & RecoveryOptions & NodeWaits>();
      if (options.forceNewCluster) {
        if (command.getOptionValueSource("availability") !== "default") {
          command.error("error: --availability cannot be used with --force-new-cluster");
        }
        if (hasNodeWaits(options))
          command.error("error: use `swarm-node update` after the recovery");
        await withClient(options, io, (client) => recoverSwarm(client, options, io));
        return;
      }
      if (options.dryRun) command.error("error: --dry-run needs --force-new-cluster");
      await withClient(options, io, async (client) => {
        const body = {
          ListenAddr: options.listenAddr ?? "",
          AdvertiseAddr: options.advertiseAddr ?? "",
          Availability: options.availability,
          Spec: nodeWaitsSpec(options),
        };
        const nodeId = await client.post("/swarm/init", body, z.string());
        const { JoinTokens: tokens } = await client.get("/swarm", swarmSchema);
        const info = await client.get("/info", infoSchema);
        const address = info.Swarm.RemoteManagers?.find((peer) => peer.NodeID === nodeId)?.Addr;
        if (options.format === "json") {
          io.out(
            renderJson({
              nodeId,
              address,
              tokens: { worker: tokens.Worker, manager: tokens.Manager },
            }),
          );
          return;
        }
        io.out(
          `Swarm initialised: this node (${nodeId}) is now a manager.\n\n` +
            `To add a worker, run on its machine:\n\n` +
            `    swarm-node join --token ${tokens.Worker} ${address ?? "HOST:PORT"}\n\n` +
            "To add a manager, run `swarm-node join-token manager` here. It prints the command.\n" +
            loopbackNote(address),
        );
      });
    });
}

function addJoin(program: Command, io: CliIo): void {
  program
    .command("join")
    .description(
      "add this node to a swarm; the token determines whether it becomes a worker or a manager",
    )
    .argument("<host:port...>", "one or more managers of the swarm")
    .requiredOption("--token <token>", "join token; `swarm-node join-token` on a manager prints it")
    .addOption(listenOption())
    .addOption(advertiseOption())
    .addOption(availabilityOption())
    .addOption(formatOption())
    .action(async (remotes: string[], _options: unknown, command: Command) => {
      const options = command.optsWithGlobals<AddressOptions & { readonly token: string }>();
      await withClient(options, io, async (client) => {
        const body = {
          ListenAddr: options.listenAddr ?? "",
          AdvertiseAddr: options.advertiseAddr ?? "",
          RemoteAddrs: remotes,
          JoinToken: options.token,
          Availability: options.availability,
        };
        await client.post("/swarm/join", body, nothing);
        const { Swarm: swarm } = await client.get("/info", infoSchema);
        const role = swarm.ControlAvailable ? "manager" : "worker";
        if (options.format === "json") io.out(renderJson({ nodeId: swarm.NodeID, role }));
        else io.out(`This node (${swarm.NodeID}) joined the swarm as a ${role}.\n`);
      });
    });
}

/** With a loopback address, the printed command would not work on other machines. */
function loopbackNote(address: string | undefined): string {
  if (address === undefined || !isLoopback(address.replace(/^\[|]?:\d+$/g, ""))) return "";
  return (
    "\nThis manager listens on loopback, so only nodes on this machine can join. For a swarm of several machines, leave this" +
    " swarm, and start the node with `swarm-node run --listen-addr HOST:PORT`.\n"
  );
}

function addLeave(program: Command, io: CliIo): void {
  program
    .command("leave")
    .description(
      "leave the swarm: stops the tasks of this node, and deletes its keys and state of the swarm",
    )
    .option("--force", "leave even if this node is a manager", false)
    .action(async (_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly force: boolean }>();
      await withClient(options, io, async (client) => {
        await client.post(`/swarm/leave${options.force ? "?force=1" : ""}`, undefined, nothing);
        io.out("Node left the swarm.\n");
      });
    });
}

function addJoinToken(program: Command, io: CliIo): void {
  program
    .command("join-token")
    .description("print the command and the token with which machines join the swarm")
    .argument("<role>", "worker or manager")
    .option("-q, --quiet", "print only the token", false)
    .option("--rotate", "create a new token first; the old one becomes invalid", false)
    .addOption(formatOption())
    .action(async (role: string, _options: unknown, command: Command) => {
      if (role !== "worker" && role !== "manager") {
        command.error(`error: the role must be worker or manager, not ${role}`);
      }
      const options = command.optsWithGlobals<
        GlobalOptions & {
          readonly quiet: boolean;
          readonly rotate: boolean;
          readonly format: Format;
        }
      >();
      await withClient(options, io, async (client) => {
        if (options.rotate) {
          const flag = role === "worker" ? "rotateWorkerToken" : "rotateManagerToken";
          await updateSwarm(client, { flag });
        }
        const swarm = await client.get("/swarm", swarmSchema);
        const info = await client.get("/info", infoSchema);
        const token = role === "worker" ? swarm.JoinTokens.Worker : swarm.JoinTokens.Manager;
        const addresses = (info.Swarm.RemoteManagers ?? []).map((peer) => peer.Addr);
        if (options.quiet) io.out(`${token}\n`);
        else if (options.format === "json")
          io.out(renderJson({ role, token, managers: addresses }));
        else {
          io.out(
            `To add a ${role}, run on its machine:\n\n` +
              `    swarm-node join --token ${token} ${addresses.join(" ")}\n` +
              loopbackNote(addresses[0]),
          );
        }
      });
    });
}

function addInfo(program: Command, io: CliIo): void {
  program
    .command("info")
    .description("show the role and the state of this node")
    .addOption(formatOption())
    .action(async (_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly format: Format }>();
      await withClient(options, io, async (client) => {
        const info = await client.get("/info", infoSchema);
        if (options.format === "json") {
          io.out(renderJson(info));
          return;
        }
        const { Swarm: swarm } = info;
        const lines = [`State:     ${swarm.LocalNodeState}`];
        if (swarm.NodeID !== "") {
          lines.push(
            `Node:      ${swarm.NodeID}`,
            `Role:      ${swarm.ControlAvailable ? "manager" : "worker"}`,
            `Managers:  ${(swarm.RemoteManagers ?? []).map((peer) => peer.Addr).join(", ")}`,
          );
        }
        if (swarm.Nodes !== undefined)
          lines.push(`Nodes:     ${swarm.Nodes} (${counted(swarm.Managers ?? 0, "manager")})`);
        if (swarm.Raft !== undefined) lines.push(`Raft:      ${raftLine(swarm.Raft)}`);
        if (swarm.Error !== undefined && swarm.Error !== "")
          lines.push(`Error:     ${useCliTerms(swarm.Error)}`);
        io.out(`${lines.join("\n")}\n`);
      });
    });
}

type RaftInfo = NonNullable<z.output<typeof infoSchema>["Swarm"]["Raft"]>;

/** Describes this manager's Raft state in one line. */
export function raftLine(raft: RaftInfo): string {
  const onOff = (on: boolean): string => (on ? "on" : "off");
  const learners = raft.Learners === 0 ? "" : `, ${counted(raft.Learners, "learner")}`;
  return (
    `${raft.Role}, term ${raft.Term}; ${counted(raft.Voters, "voter")}${learners};` +
    ` pre-vote ${onOff(raft.PreVote)}, quorum check ${onOff(raft.CheckQuorum)}`
  );
}
