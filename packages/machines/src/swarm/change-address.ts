// The dependencies for changing a node's address.
import { isIPv6 } from "node:net";
import type { Client, NodeJson } from "@waggle/client";
import { isPublicAddress, waitFor } from "@waggle/client/internal";
import { MachineError } from "../errors.ts";
import type { Installer } from "../install/installer.ts";
import { RemoteShell } from "../install/remote-shell.ts";
import { gatherFacts } from "../install/machine-facts.ts";
import { NODE_WAIT_MS } from "../limits.ts";
import type { Session } from "../session.ts";
import type { SetupResult } from "../setup-messages.ts";
import { DEFAULT_PORT, findAddresses, hostOf, portOf, resolveAddress } from "./addresses.ts";
import type { NewNodeOptions } from "./init-join.ts";
import { findMembers, fetchNodeInfo, nameOf } from "./inventory.ts";
import { isReady } from "./roles.ts";

export interface AddressChangeDependencies {
  readonly installer: Installer;
  readonly manager: Client;
  readonly session: Session;
}

/** Restarts the node with the chosen addresses, unless it has them. Its tasks keep running. */
export async function changeNodeAddress(
  login: RemoteShell,
  {
    advertiseAddr: given,
    listenAddr,
    besideDocker,
  }: NewNodeOptions & Pick<SetupResult, "besideDocker">,
  { installer, manager, session }: AddressChangeDependencies,
): Promise<void> {
  if (given === undefined) {
    if (listenAddr !== undefined) {
      session.say("The node keeps its addresses. To change them, add --advertise-addr.");
    }
    return;
  }
  const { NodeID: id, NodeAddr: before } = (await fetchNodeInfo(login.ssh, session)).Swarm;
  const ip = await resolveAddress(given, login.facts);
  const hosts = [hostOf(given), ip];
  // The API shows only the ports of managers.
  const former = portOf((await manager.nodes.inspect(id)).ManagerStatus?.Addr ?? "");
  const port = portOf(given) ?? former ?? portOf(besideDocker?.listenAddr ?? "") ?? DEFAULT_PORT;
  if (hosts.includes(before) && port === (former ?? port)) return;
  session.say(`Moving the node from ${before} to ${given}.`);
  const isOwn = login.facts.interfaces.some(({ address }) => address === ip);
  // The name of an interface stays right when its address changes.
  const own = login.facts.interfaces.find(({ name }) => name === hostOf(given))?.name ?? ip;
  const listen = listenAddr ?? `${isOwn ? own : isIPv6(ip) ? "[::]" : "0.0.0.0"}:${port}`;
  const options = [`--advertise-addr=${given}`, `--listen-addr=${listen}`];
  const { isForeign } = await installer.install(login, () => ({ members: undefined, options }));
  if (isForeign) {
    throw new MachineError(
      "foreign-node",
      `the node stays at ${before}. Restart it yourself with ${options.join(" ")}.`,
    );
  }
  const hasMoved = await waitFor({ signal: session.signal, timeoutMs: NODE_WAIT_MS }, async () => {
    const node = await manager.nodes.inspect(id).catch(() => undefined);
    return (node && isReady(node) && hosts.includes(node.Status.Addr ?? "")) === true || undefined;
  });
  if (hasMoved === undefined) {
    throw new MachineError(
      "network",
      `the swarm does not reach the node at ${given}. To go back, run this command with --advertise-addr ${before}.`,
    );
  }
}

/**
 * Changes the address of the swarm's only node if a joining machine needs that. The first machine
 * had to choose its address before a second one existed. If the second one reaches it only at its
 * private address, it moves there. It moves to a public one only on request, because the traffic of
 * tasks may not be encrypted.
 */
export async function ensureOnlyNodeReachable(
  node: NodeJson,
  canConnect: (host: string, port: string) => Promise<boolean>,
  deps: AddressChangeDependencies,
): Promise<void> {
  const { session } = deps;
  const address = node.ManagerStatus?.Addr ?? "";
  const [host, port = ""] = [hostOf(address), portOf(address)];
  if (await canConnect(host, port)) return;
  const [{ ssh } = {}] = await findMembers([node], session);
  if (ssh === undefined) return;
  const facts = await gatherFacts(ssh, session.signal);
  const { inner, outer } = await findAddresses(ssh, facts);
  const other = host === outer ? inner : outer;
  if (other === undefined || !(await canConnect(other, port))) return;
  const found = `This machine reaches ${nameOf(node)} at ${other}, but not at ${host}.`;
  if (isPublicAddress(other) || host !== outer) {
    throw new MachineError(
      "not-joined",
      `the machine has not joined. ${found} First run: swarm-node machine add ${ssh.address.url} --advertise-addr ${other}`,
    );
  }
  session.say(found);
  await changeNodeAddress(
    await RemoteShell.open(ssh, facts, session),
    { advertiseAddr: `${other}:${port}` },
    deps,
  );
}
