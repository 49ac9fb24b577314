// `machine update --rollback`. A bad release may not start, so no step needs the machine's node.
import type { NodeJson } from "@waggle/client";
import { messageOf, type SshAddress } from "@waggle/client/internal";
import { Ssh, sshAddressOf, withManagers } from "@waggle/client/internal/machines";
import { MachineError } from "./errors.ts";
import { type Installed, planRollback, readInstalled } from "./hold.ts";
import { Installer } from "./install/installer.ts";
import { gatherFacts } from "./install/machine-facts.ts";
import { RemoteShell } from "./install/remote-shell.ts";
import type { Session } from "./session.ts";
import { fetchStateVersion, requireSupportedHolds } from "./supported-releases.ts";
import { addressIn, contextOfSession, findMembers, isNamed, nameOf } from "./swarm/inventory.ts";
import { isReady } from "./swarm/roles.ts";
import { inUpdateOrder, isDownWorker, runSteps, type UpdateOptions } from "./update.ts";

type OpenMachine = Installed & { readonly login: RemoteShell };
type Member = OpenMachine & { readonly node: NodeJson };

/** Returns the named machines, or all, to the release from before their held update. */
export async function rollBackMachines(
  names: readonly string[],
  options: UpdateOptions,
  session: Session,
): Promise<void> {
  const context = contextOfSession(session);
  const installer = new Installer(session, {
    ...options,
    keepsNodeJs: options.nodeArchive === undefined,
  });
  let nodes: readonly NodeJson[];
  try {
    nodes = await withManagers(context, session, (client) => client.nodes.list());
  } catch (cause) {
    session.signal.throwIfAborted();
    const addresses = names.flatMap((name) => addressIn(name) ?? []);
    if (addresses.length > 0 && addresses.length === names.length) {
      return rollBackWithoutQuorum(addresses, installer, session);
    }
    throw new MachineError(
      "unreachable",
      `${messageOf(cause)}\nNothing was changed. If the update has stopped the managers, roll them back first: \`swarm-node machine update --rollback USER@HOST…\``,
      { cause },
    );
  }
  const { members, skipped } = await openMembers(nodes, names, session);
  await withManagers(context, session, async (client) => {
    const steps = planRollback(members, await fetchStateVersion(client));
    // Broken nodes go first, because the quorum may need them while the others restart.
    steps.sort((a, b) => Number(isReady(a.node)) - Number(isReady(b.node)));
    await runSteps(steps, { client, installer, session, options });
    session.say(`Rolled back: ${steps.map(({ node }) => nameOf(node)).join(", ")}.`);
  });
  if (skipped.length > 0) {
    throw new MachineError(
      "update-incomplete",
      `these workers are down, and were not rolled back: ${skipped.join(", ")}. Run this command again when they are back.`,
    );
  }
}

async function openMachine(address: SshAddress, session: Session): Promise<OpenMachine> {
  const ssh = new Ssh(address, session.env, "now");
  const login = await RemoteShell.open(ssh, await gatherFacts(ssh, session.signal), session);
  return { login, ...(await readInstalled(login)) };
}

/** Logs in to the machines before any change. `skipped` names the workers that are off. */
async function openMembers(nodes: readonly NodeJson[], names: readonly string[], session: Session) {
  const chosen = new Map<NodeJson, OpenMachine | undefined>();
  for (const name of names) {
    const address = addressIn(name);
    const machine = address && (await openMachine(address, session));
    const found = nodes.filter((node) => node.ID === machine?.hold?.nodeId || isNamed(node, name));
    if (found.length === 0) {
      throw new MachineError(
        "not-found",
        `the swarm has no held machine ${name}. Nothing was changed. See \`swarm-node machine ls\`.`,
      );
    }
    for (const node of found) chosen.set(node, machine);
  }
  const ordered = inUpdateOrder(names.length === 0 ? nodes : [...chosen.keys()]);
  const members: Member[] = [];
  const skipped: string[] = [];
  for (const { node, ssh, problem } of await findMembers(ordered, session)) {
    const address = ssh?.address ?? sshAddressOf(node);
    const machine =
      chosen.get(node) ??
      (address && (await openMachine(address, session).catch(messageOf))) ??
      problem;
    session.signal.throwIfAborted();
    if (typeof machine === "object") members.push({ node, ...machine });
    else if (names.length === 0 && isDownWorker(node)) skipped.push(nameOf(node));
    else {
      throw new MachineError(
        "unreachable",
        `cannot log in to ${nameOf(node)}: ${machine}\nNothing was changed. Name the machines to roll back: \`swarm-node machine update --rollback USER@HOST…\``,
      );
    }
  }
  return { members, skipped };
}

/**
 * Rolls managers back while the swarm cannot report its state version. That version does not rise
 * while one manager is held.
 */
async function rollBackWithoutQuorum(
  addresses: readonly SshAddress[],
  installer: Installer,
  session: Session,
): Promise<void> {
  const managers = [];
  for (const address of addresses) {
    const { login, hold } = await openMachine(address, session);
    if (hold?.wasManager !== true) {
      throw new MachineError(
        "not-held",
        `cannot roll back: the swarm does not answer, and ${address.destination} is not a manager with a held update. Nothing was changed. Name only the managers that were updated with --hold.`,
      );
    }
    managers.push({ login, hold });
  }
  requireSupportedHolds(managers.map(({ hold }) => hold));
  for (const { login, hold } of managers) {
    const { isForeign } = await installer.install(login, () => ({
      members: [hold.nodeId],
      holdChange: { type: "rollback", hold },
    }));
    if (isForeign) {
      throw new MachineError(
        "foreign-node",
        `the node of ${login.ssh.address.destination} was not started by \`machine add\`, and still has its release. Stop it, and run this command again.`,
      );
    }
  }
  session.say(
    "These managers run their earlier release. With autolock, unlock them now. If other machines were updated, run `swarm-node machine update --rollback`.",
  );
}
