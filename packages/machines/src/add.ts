import type { Client, NodeJson, PinnedVolumeJson } from "@waggle/client";
import { addToContext, type SshAddress } from "@waggle/client/internal";
import { MachineFailure, Ssh, SSH_LABEL, withMachines } from "@waggle/client/internal/machines";
import { MachineError } from "./errors.ts";
import { admit } from "./firewall/admit.ts";
import { reconnectManagers } from "./firewall/reconnect.ts";
import { Installer, type InstallOptions } from "./install/installer.ts";
import { RemoteShell } from "./install/remote-shell.ts";
import {
  missingForEncryption,
  noteUserspaceWireGuard,
  offerPrograms,
} from "./install/prerequisites.ts";
import { gatherFacts } from "./install/machine-facts.ts";
import type { Session } from "./session.ts";
import { type SetupResult, wasRemoved } from "./setup-messages.ts";
import { requireSupportedNodes } from "./supported-releases.ts";
import { type Addresses, findAddresses } from "./swarm/addresses.ts";
import { createSwarm, joinSwarm, type NewNodeOptions } from "./swarm/init-join.ts";
import { findSwarm, type FoundSwarm } from "./swarm/find-swarm.ts";
import { retireFormerNodes } from "./swarm/former-nodes.ts";
import { contextOfSession, nameOf, recordAddress } from "./swarm/inventory.ts";
import {
  ensureOnlyNodeReachable,
  changeNodeAddress,
  type AddressChangeDependencies,
} from "./swarm/change-address.ts";
import { fillManagerVacancy, setPromotable, warnOfManagers } from "./swarm/managers.ts";
import { canConnect, checkPorts } from "./swarm/ports.ts";
import { awaitReady } from "./swarm/roles.ts";

/** The options of `swarm-node machine add`. */
export interface AddOptions extends NewNodeOptions, InstallOptions {
  /** Whether to add rules to ufw and firewalld, on this machine and the others. Default: ask. */
  readonly openPorts?: boolean | undefined;
  /** Whether a new swarm encrypts the traffic of tasks. Default: true. */
  readonly encrypt?: boolean | undefined;
  /** Whether the node should belong to root, if the user may use sudo. Default: true. */
  readonly sudo?: boolean | undefined;
  /** Called when the context is stored, and is the current one. */
  readonly onContext?: (() => void) | undefined;
}

/** The context of one `machine add` command. */
interface AddContext {
  readonly session: Session;
  readonly options: AddOptions;
  readonly installer: Installer;
  readonly login: RemoteShell;
  readonly addresses: Addresses;
  readonly swarm: FoundSwarm;
}

/** The machine after its node has started. */
interface InstalledMachine extends AddContext {
  readonly setup: SetupResult;
  readonly client: Client;
}

/**
 * Installs a node on a machine, and adds it to the swarm. Each step is idempotent, so a second run
 * completes an interrupted one.
 */
export async function addMachine(
  address: SshAddress,
  options: AddOptions,
  session: Session,
): Promise<void> {
  const { env, signal } = session;
  const managers = contextOfSession(session, true).machines.map((each) => new Ssh(each, env));
  const ssh = new Ssh(address, env, "now");
  const facts = await gatherFacts(ssh, signal);
  const swarm = await findSwarm(managers, address, signal);
  if (swarm.type === "none" && options.role === "worker") {
    throw new MachineError(
      "invalid-argument",
      "the first machine of a swarm must be a manager. Add one, then this machine again.",
    );
  }
  if (swarm.type === "serving" && options.encrypt === (swarm.encrypts !== true)) {
    throw new MachineError(
      "invalid-argument",
      "--encrypt and --no-encrypt apply only to a new swarm. Nothing was changed. See `swarm-node update --help` for this one.",
    );
  }
  if (swarm.type === "serving") {
    // A node that is down may be the one that this machine replaces.
    const running = swarm.nodes.filter(({ Status }) => Status.State !== "down");
    requireSupportedNodes(running, true);
  }
  const context: AddContext = {
    session,
    options,
    swarm,
    installer: new Installer(session, options),
    addresses: await findAddresses(ssh, facts),
    login: await RemoteShell.open(ssh, facts, session, options.sudo),
  };
  const installed = await install(context);
  if (swarm.type === "unknown") await reconnectManagers(ssh, managers, session, options.openPorts);
  await withMachines([ssh], signal, async (client) => {
    const machine = { ...context, ...installed, client };
    if (swarm.type === "serving") {
      return withMachines(managers, signal, (manager) => enrollMachine(machine, manager));
    }
    await bootstrapSwarm(machine);
    return enrollMachine(machine, client);
  });
}

async function install(context: AddContext): Promise<Pick<InstalledMachine, "setup">> {
  const { session, options, swarm, login } = context;
  const encrypts = (swarm.type === "serving" ? swarm.encrypts : options.encrypt) !== false;
  const setup = await context.installer.install(login, async () => {
    const mustRestart = await offerPrograms(login, { encrypts, install: options.install }, session);
    if (encrypts && login.isRoot) checkWireGuard(context, mustRestart);
    return {
      mustRestart,
      members: swarm.type === "serving" ? swarm.nodes.map(({ ID }) => ID) : undefined,
    };
  });
  for (const note of setup.notes) session.say(note);
  if (!login.isRoot) session.say(describeUserNode(login));
  return { setup };
}

/**
 * Only a swarm's sole machine can do without WireGuard, because it sends nothing to another.
 * @throws MachineFailure if the machine needs it.
 */
function checkWireGuard(
  { swarm, options, login, session }: AddContext,
  wasInstalled: boolean,
): void {
  const { facts, ssh } = login;
  if (wasInstalled || missingForEncryption(facts).length === 0) {
    noteUserspaceWireGuard(login, session);
    return;
  }
  if (swarm.type === "serving" && swarm.encrypts !== true) return;
  const isAlone =
    swarm.type !== "serving" ||
    swarm.nodes.every(({ Spec }) => Spec.Labels?.[SSH_LABEL] === ssh.address.url);
  if (isAlone && options.encrypt !== true) {
    session.say("Without WireGuard, this machine works alone, and no other can join its swarm.");
    return;
  }
  throw new MachineFailure(
    ssh.address,
    "the swarm encrypts the traffic between its machines, which needs WireGuard. The node was not changed. Run this command again with --install.",
  );
}

function describeUserNode({ facts: { user, rights }, ssh: { address } }: RemoteShell): string {
  const lacks = `The node runs as ${user}, so it has no overlay networks for Compose projects, and no ports below 1024.`;
  const steps = `run \`swarm-node machine rm ${address.url}\`, and add the machine again`;
  return rights === "none"
    ? `${lacks} ${user} may not use sudo. To change that, allow it, ${steps}.`
    : `${lacks} To run the node as root, ${steps}.`;
}

/**
 * Handles the case that no swarm is available: the machine creates one, unless it is already a
 * manager.
 */
async function bootstrapSwarm(machine: InstalledMachine): Promise<void> {
  const { swarm, client, login, options, setup, addresses } = machine;
  const {
    NodeID: id,
    ControlAvailable: isManager,
    LocalNodeState: state,
  } = (await client.info()).Swarm;
  if (isManager || state === "locked") return;
  if (swarm.type === "unknown") throw swarm.error;
  if (id !== "") {
    throw new MachineFailure(
      login.ssh.address,
      "it is a worker of a swarm. Add a manager of that swarm first.",
    );
  }
  const newcomer = { ...options, client, addresses, besideDocker: setup.besideDocker };
  const { encrypt = true } = options;
  await createSwarm(newcomer, encrypt);
  if (encrypt) machine.session.say("The swarm encrypts the traffic of tasks between its machines.");
}

async function enrollMachine(machine: InstalledMachine, manager: Client): Promise<void> {
  const { session, options, client, login, addresses, installer, setup } = machine;
  const { ssh } = login;
  const deps = { installer, manager, session };
  const { Name: hostname, Swarm: own } = await client.info();
  if (own.LocalNodeState === "locked") await awaitReady(ssh, manager, session);
  // Rejoin only if the swarm is serving: otherwise a removed manager's Raft log may be the last
  // copy of the state.
  const isRemoved = machine.swarm.type === "serving" && wasRemoved(own);
  if (isRemoved) {
    session.say("Its node was removed from the swarm. It leaves, and joins as a new node.");
    await client.swarm.leave({ force: true });
  }
  const id = isRemoved ? "" : own.NodeID;
  const identity = {
    id,
    url: ssh.address.url,
    hostname,
    addresses: [addresses.inner, addresses.outer],
  };
  const lost = await retireFormerNodes(manager, identity, session);
  const listenAddr = options.listenAddr ?? setup.besideDocker?.listenAddr;
  const admission = {
    ...options,
    login,
    nodeId: id,
    nodeAddress: own.NodeAddr,
    addresses,
    listenAddr,
  };
  // Check ports only against nodes that are already members: one that joins concurrently may not
  // have opened its firewall for this machine yet.
  const earlier = new Set((await manager.nodes.list()).map(({ ID }) => ID));
  const admitted = await admit(admission, deps, async (reopen) => {
    if (id === "") await join(machine, deps, reopen);
    else await changeNodeAddress(login, { ...options, besideDocker: setup.besideDocker }, deps);
    const ready = await awaitReady(ssh, manager, session);
    await recordAddress(manager, ready, ssh.address);
    if (options.role !== undefined) await setPromotable(manager, ready, false);
    else if (id === "") await setPromotable(manager, ready, ready.Spec.Role === "worker");
    return ready;
  });
  await rememberIfManager(admitted, machine);
  options.onContext?.();
  await checkPorts(manager, admitted, earlier, session);
  // A manager may have been removed since this machine, or an earlier one, joined as a worker.
  if (options.role === undefined) await fillManagerVacancy(manager, undefined, session);
  const node = await manager.nodes.inspect(admitted.ID);
  await rememberIfManager(node, machine);
  await warnOfManagers(manager, session);
  report(node, machine);
  if (lost.length > 0) throw describeLost(lost, node);
}

/** Makes the context the current one, and adds the machine to it if its node is a manager. */
async function rememberIfManager(node: NodeJson, { login, session }: AddContext): Promise<void> {
  const machines = node.Spec.Role === "manager" ? [login.ssh.address] : [];
  await addToContext({ name: session.context, machines }, session.env);
}

/**
 * Joins the machine to the swarm.
 * @param reopen - Updates the firewalls, because the swarm's only node may move.
 */
async function join(
  machine: InstalledMachine,
  deps: AddressChangeDependencies,
  reopen: () => Promise<void>,
): Promise<void> {
  const { session, options, client, login, addresses, setup } = machine;
  const [only, ...others] = await deps.manager.nodes.list();
  const reaches = async (host: string, port: string): Promise<boolean> =>
    host !== addresses.inner && canConnect(login, setup.node, host, port);
  if (only !== undefined && others.length === 0) {
    await ensureOnlyNodeReachable(only, reaches, deps);
    await reopen();
  }
  const newcomer = { ...options, client, addresses, besideDocker: setup.besideDocker };
  await joinSwarm(newcomer, deps.manager, session);
}

function report(node: NodeJson, { session: { say }, options, setup }: InstalledMachine): void {
  const { Role: role } = node.Spec;
  if (setup.besideDocker !== undefined) say("Docker Swarm runs there too, with other ports.");
  say(`${nameOf(node)} is a ${role} of the swarm, at ${node.Status.Addr}.`);
  if (role !== (options.role ?? role)) {
    say(`To change that: swarm-node node update --role ${options.role} ${node.ID}`);
  }
}

function describeLost(volumes: readonly PinnedVolumeJson[], { ID: id }: NodeJson): Error {
  return new MachineError(
    "volumes-lost",
    `these volumes were on the machine's former node, so their tasks wait: ${volumes.map(({ Name }) => Name).join(", ")}. For each one, choose:\n` +
      `  the machine still has the data:  swarm-node volume move NAME ${id} --no-copy\n` +
      (volumes.some(({ Standby }) => Standby?.Copy)
        ? "  another node has a standby copy: swarm-node volume failover NAME\n"
        : "") +
      `  you have an export:              swarm-node volume import NAME FILE --node ${id}\n` +
      "  start empty:                     swarm-node volume release NAME\n" +
      "Then run this command again, which removes the former node.",
  );
}
