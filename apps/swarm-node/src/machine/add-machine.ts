import { isIPv4 } from "node:net";
import { type Client, isClientError, type NodeJson } from "@waggle/client";
import {
  addToContext,
  isUserContext,
  quote,
  readContexts,
  type SshAddress,
} from "@waggle/client/internal";
import {
  MachineFailure,
  NoMachineError,
  Ssh,
  withMachines,
} from "@waggle/client/internal/machines";
import type { NodeError } from "@waggle/node/host";
import { isLoopback } from "@waggle/node/internal";
import { initBesideDocker, LISTEN_BESIDE_DOCKER } from "../doctor/machine/docker-swarm.ts";
import { messageOf, refusal, unavailable } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { describeUse } from "../io/describe.ts";
import { MACHINE_MANAGERS } from "../limits.ts";
import { packRelease, UNPACK } from "./release.ts";
import type { SetupRequest, SetupResult } from "./setup.ts";
import { type Survey, surveyMachine } from "./survey.ts";
import { waitFor } from "./system.ts";

/** The options of `swarm-node machine add`. */
export interface MachineOptions {
  readonly context: string;
  readonly role?: "manager" | "worker";
  readonly advertiseAddr?: string;
  readonly listenAddr?: string;
}

type Settings = MachineOptions & Pick<SetupResult, "dockerSwarmPort">;

/** `swarm-node machine add`. Each step first looks at what is there, so a second run completes the first. */
export async function addMachine(
  address: SshAddress,
  options: MachineOptions,
  io: CliIo,
): Promise<void> {
  const { env, signal } = io;
  const stored = readContexts(env);
  const context = stored.all.find(({ name }) => name === options.context);
  if (context !== undefined && isUserContext(context)) {
    const message = `the context ${context.name} is that of a user, and machines are added over ssh. Name another --context.`;
    throw refusal(message);
  }
  const listed = context?.machines ?? [];
  const ssh = new Ssh(address, env, "now");
  const survey = await surveyMachine(ssh, signal);
  const managers = listed.map((machine) => new Ssh(machine, env));
  const swarm = await findSwarm(managers, address, signal);
  const members = Array.isArray(swarm) ? swarm.map(({ ID }) => ID) : undefined;
  const { dockerSwarmPort } = await install(ssh, survey, { user: survey.user, members }, io);
  const settings = { ...options, dockerSwarmPort };
  const node = await withMachines([ssh], signal, async (machine) => {
    const { Swarm: own } = await machine.info();
    const { NodeID: id, LocalNodeState: state, ControlAvailable: isManager } = own;
    if (state === "locked")
      throw new MachineFailure(
        address,
        `its node is locked. Run \`swarm-node --context ${address.url} unlock\`.`,
      );
    const isNew = id === "";
    if (Array.isArray(swarm)) {
      return withMachines(managers, signal, async (manager) => {
        if (isNew) await join(machine, manager, swarm, settings);
        return awaitReady(machine, manager, signal);
      });
    }
    if (isNew && swarm !== undefined) throw swarm;
    if (isNew) await createSwarm(machine, survey, settings);
    else if (!isManager)
      throw (
        swarm ??
        new MachineFailure(address, "it is a worker of a swarm. Add a manager of that swarm first.")
      );
    return awaitReady(machine, machine, signal);
  });
  const { Role: role } = node.Spec;
  io.out(`${node.Description.Hostname} is a ${role} of the swarm, at ${node.Status.Addr}.\n`);
  if (dockerSwarmPort !== undefined)
    io.out(
      "Docker Swarm runs there too. `swarm-node doctor network` checks the ports of this swarm.\n",
    );
  if (role !== (options.role ?? role))
    io.out(`To change that: swarm-node node update --role ${options.role} ${node.ID}\n`);
  await addToContext({ name: options.context, machines: role === "manager" ? [address] : [] }, env);
  if (listed.length === 0 || stored.current !== options.context)
    io.out(describeUse(options.context, io));
}

/**
 * Resolves to the nodes of the context's swarm, or to `undefined` if it has none yet. If that is unknown, a second swarm
 * must not be created: a machine of the context then gets the error as a result, because it may be the one to repair.
 */
async function findSwarm(
  managers: readonly Ssh[],
  added: SshAddress,
  signal: AbortSignal,
): Promise<NodeJson[] | NodeError | undefined> {
  if (managers.length === 0) return undefined;
  try {
    return await withMachines(managers, signal, (client) => client.nodes.list());
  } catch (cause) {
    signal.throwIfAborted();
    const others = managers.filter(({ address }) => address.url !== added.url);
    if ((await Promise.all(others.map((ssh) => isBare(ssh, signal)))).every(Boolean))
      return undefined;
    const message = `${added.url} cannot join, because no manager of the context serves. For a new swarm, name another --context.\n${messageOf(cause)}`;
    const error = unavailable(message, { cause });
    if (others.length === managers.length) throw error;
    return error;
  }
}

/** Whether a machine is certainly in no swarm. */
function isBare(ssh: Ssh, signal: AbortSignal): Promise<boolean> {
  return withMachines([ssh], signal, (client) => client.info()).then(
    ({ Swarm }) => Swarm.LocalNodeState === "inactive",
    (error: unknown) =>
      isClientError(error) &&
      error.cause instanceof NoMachineError &&
      error.cause.failures.every(({ kind }) => kind === "not-installed"),
  );
}

/** Copies this release to the machine, and lets it set itself up. */
async function install(
  ssh: Ssh,
  survey: Survey,
  request: SetupRequest,
  io: CliIo,
): Promise<SetupResult> {
  const run = async (args: readonly string[], input: string | Uint8Array): Promise<string> => {
    const words = [...(survey.rights === "sudo" ? ["sudo", "-n", "-H"] : []), survey.node, ...args];
    const script = `cd / && exec ${words.map(quote).join(" ")}`;
    const { output, failure } = await ssh.run(script, { input, signal: io.signal });
    if (failure !== undefined) throw failure;
    return output;
  };
  const { name, archive } = await packRelease();
  const folder = `${survey.prefix}/lib/waggle/releases/${name}`;
  io.out(`Installing swarm-node ${name} on ${ssh.address.destination}, in ${survey.prefix}.\n`);
  await run(["-e", UNPACK, folder], archive);
  const output = await run(
    [`${folder}/bundle/main.js`, "machine", "setup"],
    JSON.stringify(request),
  );
  const result = JSON.parse(output.trim().split("\n").at(-1) ?? "") as SetupResult;
  const { notes, gid = 0 } = result;
  for (const note of notes) io.out(`${note}\n`);
  if (survey.rights === "sudo" && !survey.groups.includes(gid)) await ssh.logOut();
  return result;
}

/** The others probably reach the machine where ssh did. Without such an address, the node takes that of its default route. */
async function createSwarm(
  machine: Client,
  { address }: Survey,
  settings: Settings,
): Promise<void> {
  const { role, advertiseAddr, listenAddr, dockerSwarmPort } = settings;
  if (role === "worker")
    throw refusal(
      "the first machine of a swarm must be a manager. Add one, then this machine again.",
    );
  const isUsable = listenAddr === undefined && isIPv4(address) && !isLoopback(address);
  const AdvertiseAddr = advertiseAddr ?? (isUsable ? address : undefined);
  await machine.swarm.init({
    AdvertiseAddr,
    ListenAddr: listenAddressOf(settings),
    ...(dockerSwarmPort !== undefined && initBesideDocker(dockerSwarmPort)),
  });
}

/** By default, the node takes the address from which it reaches a manager. The token travels only inside of ssh. */
async function join(
  machine: Client,
  manager: Client,
  nodes: readonly NodeJson[],
  settings: Settings,
): Promise<void> {
  const { role, advertiseAddr, dockerSwarmPort } = settings;
  const managers = nodes.flatMap(({ ManagerStatus }) => ManagerStatus?.Addr ?? []);
  const isManager = role === undefined ? managers.length < MACHINE_MANAGERS : role === "manager";
  const { JoinTokens: tokens, DataPathPort: port } = await manager.swarm.inspect();
  if (port === dockerSwarmPort)
    throw refusal(
      `the machine is in a Docker Swarm, whose networks use UDP port ${port}, as this swarm's do. It has not joined.` +
        " Let it leave that swarm, or begin a new swarm with this machine, under another --context.",
    );
  await machine.swarm.join({
    RemoteAddrs: managers,
    JoinToken: isManager ? tokens.Manager : tokens.Worker,
    AdvertiseAddr: advertiseAddr,
    ListenAddr: listenAddressOf(settings),
  });
}

function listenAddressOf({ listenAddr, dockerSwarmPort }: Settings): string | undefined {
  return listenAddr ?? (dockerSwarmPort === undefined ? undefined : LISTEN_BESIDE_DOCKER);
}

async function awaitReady(
  machine: Client,
  manager: Client,
  signal: AbortSignal,
): Promise<NodeJson> {
  const { NodeID: id } = (await machine.info()).Swarm;
  const ready = await waitFor(async () => {
    // After a restart, the manager's view may still be that of before.
    if ((await machine.info()).Swarm.LocalNodeState !== "active") return undefined;
    const node = await manager.nodes.inspect(id).catch(() => undefined);
    const isReachable =
      node?.Spec.Role === "worker" || node?.ManagerStatus?.Reachability === "reachable";
    return isReachable && node.Status.State === "ready" ? node : undefined;
  }, signal);
  if (ready !== undefined) return ready;
  throw unavailable(
    `the node ${id} is in the swarm, but not ready. \`swarm-node explain node ${id}\` and \`swarm-node doctor network\` say why.`,
  );
}
