import type { Client, NodeJson, SwarmInfoJson } from "@waggle/client";
import { updateContextMachines, readSshAddress, urlsOf } from "@waggle/client/internal";
import {
  MachineFailure,
  Ssh,
  sshAddressOf,
  withMachines,
  withManagers,
} from "@waggle/client/internal/machines";
import { MachineError } from "./errors.ts";
import { removeRules, removeStaleRules } from "./firewall/admit.ts";
import { hasFirewall } from "./firewall/peers.ts";
import { Installer, type InstallOptions } from "./install/installer.ts";
import { RemoteShell } from "./install/remote-shell.ts";
import { gatherFacts } from "./install/machine-facts.ts";
import type { Session } from "./session.ts";
import { wasRemoved } from "./setup-messages.ts";
import { decommissionNode } from "./swarm/decommission.ts";
import {
  addressIn,
  contextOfSession,
  findMembers,
  fetchNodeInfo,
  isNamed,
  nameOf,
} from "./swarm/inventory.ts";
import { isManager } from "./swarm/roles.ts";

/** The options of `swarm-node machine rm`. */
export interface RemoveOptions extends InstallOptions {
  /**
   * Continues even if services would lose data or their only eligible node, if SSH cannot reach the
   * machine, or if the swarm would cease to exist.
   */
  readonly force?: boolean | undefined;
  /**
   * With `force`, it is called before the node is taken out of a swarm that continues to exist. If
   * it rejects, nothing changes.
   */
  readonly beforeForcedRemoval?: ((client: Client, nodeId: string) => Promise<void>) | undefined;
}

/** The node and the machine that remain to be removed. */
interface Target {
  /** Absent if the machine is in no swarm any more. */
  readonly node?: NodeJson | undefined;
  /** Absent if the machine cannot be reached. */
  readonly ssh?: Ssh | undefined;
  /**
   * Whether to run `leave` on the machine. True only if its node is `node`, or was removed from its
   * swarm.
   */
  readonly mustLeave: boolean;
}

/**
 * Takes a machine out of its swarm, and uninstalls Waggle there. A second run completes the first.
 */
export async function removeMachine(
  name: string,
  options: RemoveOptions,
  session: Session,
): Promise<void> {
  const { env, signal, say } = session;
  const force = options.force === true;
  const address = addressIn(name);
  const given = address && new Ssh(address, env, "now");
  const own = given && (await fetchSwarmInfo(given, session));
  const nodes = await listNodes(session).catch((error: unknown) => {
    if (given === undefined || isMember(own)) throw error;
    // A machine that is in no swarm can be uninstalled without a manager.
    return [];
  });
  const { node, ssh, mustLeave } = await findTarget({ name, given, own }, nodes, force, session);
  const facts = ssh && (await gatherFacts(ssh, signal));
  const login = ssh && facts?.installed && (await RemoteShell.open(ssh, facts, session));
  if (login && facts.installed === "root" && !login.isRoot) {
    throw new MachineFailure(
      ssh.address,
      "its node belongs to root, and this user may not use sudo. Nothing was changed. Name the machine as root@HOST.",
    );
  }
  const leave = async (): Promise<void> => {
    if (ssh && mustLeave) await withMachines([ssh], signal, leaveSwarm);
  };
  const urls = [ssh?.address.url, node && sshAddressOf(node)?.url];
  const withoutMachine = (all: string[]): string[] => all.filter((url) => !urls.includes(url));
  if (node === undefined || nodes.length === 1) await leave();
  else {
    const managers = withoutMachine(urlsOf(contextOfSession(session).machines));
    if (managers.length === 0) {
      throw new MachineError(
        "unreachable",
        `the context has no other manager. Nothing was changed. Add one: swarm-node context add ${session.context} ssh://USER@HOST`,
      );
    }
    const machines = managers.map((url) => new Ssh(readSshAddress(url), env));
    await withMachines(machines, signal, async (client) => {
      if (force) await options.beforeForcedRemoval?.(client, node.ID);
      await decommissionNode(client, node, { force, leave, session });
    });
  }
  if (node !== undefined) await updateContextMachines(session.context, withoutMachine, env);
  // Also without a node, because an interrupted run may have removed it.
  if (nodes.some((other) => other !== node)) {
    await withManagers(contextOfSession(session), session, (client) =>
      removeStaleRules(client, session),
    );
  }
  if (login) {
    await removeRules(login, session);
    const notes = await new Installer(session, options).uninstall(login);
    for (const note of notes) say(note);
  } else {
    say(ssh === undefined ? LOST : NOT_INSTALLED);
    if (ssh === undefined && nodes.some(hasFirewall)) say(SHUT_OUT);
  }
  await updateContextMachines(session.context, withoutMachine, env);
}

/**
 * Removes a lost machine through any client of a manager. This needs no SSH context, so it also
 * works on a manager itself.
 */
export async function removeLostMachine(
  client: Client,
  name: string,
  options: Pick<RemoveOptions, "force" | "beforeForcedRemoval">,
  session: Session,
): Promise<void> {
  const nodes = await client.nodes.list();
  const node = findNamed(nodes, name);
  if (node === undefined) {
    throw new MachineError(
      "not-found",
      `the swarm has no machine ${name}. See \`swarm-node node ls\`.`,
    );
  }
  if (node.Status.State === "ready") {
    throw new MachineError(
      "invalid-argument",
      `${nameOf(node)} is running, so its removal needs ssh. Nothing was changed. Use an SSH context, or create one: swarm-node context add NAME ssh://USER@MANAGER`,
    );
  }
  if (options.force !== true) {
    throw new MachineError(
      "unreachable",
      `${nameOf(node)} does not answer. Nothing was changed. If the machine is lost, add --force.`,
    );
  }
  await options.beforeForcedRemoval?.(client, node.ID);
  await decommissionNode(client, node, { force: true, session });
  await removeStaleRules(client, session);
  session.say(LOST);
  if (nodes.some(hasFirewall)) session.say(SHUT_OUT);
}

const LOST = "If the machine returns, uninstall Waggle there: swarm-node machine rm USER@HOST";
const SHUT_OUT =
  "The firewalls keep it from learning of its removal. So first run `swarm-node leave --force` on it, which stops its tasks.";
const NOT_INSTALLED = "`machine add` has installed nothing there, so nothing was uninstalled.";

/** Makes the node leave its swarm. */
export async function leaveSwarm(client: Client): Promise<void> {
  await client.swarm.leave({ force: true }).catch(async (error: unknown) => {
    // The client rejects each response of a node before 0.30.0, also if that node has left.
    if ((await client.info()).Swarm.LocalNodeState !== "inactive") throw error;
  });
}

async function listNodes(session: Session): Promise<NodeJson[]> {
  return withManagers(contextOfSession(session), session, ({ nodes }) => nodes.list());
}

/** Fetches the swarm status of the machine's node, or `undefined` if no node responds. */
async function fetchSwarmInfo(ssh: Ssh, session: Session): Promise<SwarmInfoJson | undefined> {
  return (await fetchNodeInfo(ssh, session).catch(() => undefined))?.Swarm;
}

function isMember(own: SwarmInfoJson | undefined): boolean {
  return own !== undefined && own.LocalNodeState !== "inactive" && !wasRemoved(own);
}

/**
 * The user's argument. One with `@` is an address for ssh, and `own` is what the node there says.
 */
interface MachineArgument {
  readonly name: string;
  readonly given: Ssh | undefined;
  readonly own: SwarmInfoJson | undefined;
}

async function findTarget(
  named: MachineArgument,
  nodes: readonly NodeJson[],
  force: boolean,
  session: Session,
): Promise<Target> {
  const { name, given, own } = named;
  const node = isMember(own) ? nodes.find(({ ID }) => ID === own?.NodeID) : findNamed(nodes, name);
  if (node === undefined) {
    if (given === undefined) {
      throw new MachineError(
        "not-found",
        `the swarm has no machine ${name}. See \`swarm-node machine ls\`, or name it as USER@HOST.`,
      );
    }
    if (!isMember(own)) return { ssh: given, mustLeave: own !== undefined && wasRemoved(own) };
    throw new MachineFailure(
      given.address,
      "its node belongs to another swarm, or is locked. Nothing was changed. Name that swarm's --context, or unlock it.",
    );
  }
  requireRemainingSwarm(node, nodes, force);
  if (given !== undefined && isMember(own)) return { node, ssh: given, mustLeave: true };
  const [{ ssh, problem } = {}] = await findMembers([node], session);
  if (ssh !== undefined) return { node, ssh, mustLeave: true };
  // An interrupted run may have let it leave already.
  const label = sshAddressOf(node);
  const machine = given ?? (label && new Ssh(label, session.env));
  const itsSwarm = machine && (await fetchSwarmInfo(machine, session));
  if (itsSwarm?.LocalNodeState === "inactive") return { node, ssh: machine, mustLeave: false };
  if (force) return { node, mustLeave: false };
  throw new MachineError(
    "unreachable",
    `ssh does not reach the node of ${nameOf(node)}: ${problem}\nNothing was changed. If the machine is lost, add --force.`,
  );
}

/** @throws if several nodes have the name, as when a replacement is named like the lost machine. */
function findNamed(nodes: readonly NodeJson[], name: string): NodeJson | undefined {
  const named = nodes.filter((node) => isNamed(node, name));
  if (named.length <= 1) return named[0];
  const choices = named.map(({ ID, Status: { State: state, Addr: address = "no address" } }) => {
    const command = `swarm-node machine rm ${ID}${state === "down" ? " --force" : ""}`;
    return `\n  ${state}, at ${address}: ${command}`;
  });
  throw new MachineError(
    "invalid-argument",
    `several nodes have the name ${name}. Nothing was changed. Name one by its id:${choices.join("")}`,
  );
}

/** @throws if no swarm would remain without the node. */
function requireRemainingSwarm(node: NodeJson, nodes: readonly NodeJson[], force: boolean): void {
  if (nodes.length > 1 && isManager(node) && nodes.filter(isManager).length === 1) {
    throw new MachineError(
      "needed",
      `${nameOf(node)} is the only manager. Nothing was changed. Remove the workers first, or promote one: swarm-node node update --role manager NODE`,
    );
  }
  if (nodes.length === 1 && !force) {
    throw new MachineError(
      "needed",
      `${nameOf(node)} is the last machine, so the swarm would end with all its services and secrets. Nothing was changed. To end it, add --force.`,
    );
  }
}
