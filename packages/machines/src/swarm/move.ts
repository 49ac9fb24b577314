// Gives a member of the swarm another address.
import type { Client, NodeJson } from "@waggle/client";
import { isPublicAddress } from "@waggle/client/internal";
import type { Installer } from "../install/installer.ts";
import { Login } from "../install/login.ts";
import { surveyMachine } from "../install/survey.ts";
import { type Session, waitFor } from "../session.ts";
import { findAddresses, hostOf, portOf, resolveAddress } from "./addresses.ts";
import type { NodeChoices } from "./enter.ts";
import { findMembers, infoOf, nameOf } from "./inventory.ts";
import { awaitReady } from "./roles.ts";

export interface Mover {
  readonly installer: Installer;
  readonly manager: Client;
  readonly session: Session;
}

/** Restarts the node with the chosen addresses, unless it has them. Its tasks keep running. */
export async function moveNode(
  login: Login,
  { advertiseAddr, listenAddr }: NodeChoices,
  { installer, manager, session }: Mover,
): Promise<void> {
  const given = advertiseAddr ?? listenAddr;
  if (given === undefined) return;
  const { NodeID: id, NodeAddr: before } = (await infoOf(login.ssh, session)).Swarm;
  const hosts = [hostOf(given), await resolveAddress(given, login.survey)];
  const { ManagerStatus: status } = await manager.nodes.inspect(id);
  const port = portOf(status?.Addr ?? "");
  const keepsHost = hosts.some((host) => [before, "0.0.0.0", "::"].includes(host));
  if (keepsHost && (portOf(given) ?? port) === (port ?? portOf(given))) return;
  session.say(`Moving the node from ${before} to ${given}.`);
  const options = [
    `--advertise-addr=${given}`,
    ...(listenAddr ? [`--listen-addr=${listenAddr}`] : []),
  ];
  const back = `To go back, run this command with --advertise-addr ${before}.`;
  const { isForeign } = await installer.install(login, () => ({ members: undefined, options }));
  if (isForeign)
    throw new Error(`the node stays at ${before}. Restart it yourself with ${options.join(" ")}.`);
  await awaitReady(login.ssh, manager, session);
  const isKnown = async (): Promise<true | undefined> =>
    hosts.includes((await manager.nodes.inspect(id)).Status.Addr ?? "") || undefined;
  if (!(await waitFor(session, isKnown)))
    throw new Error(`the swarm has not learned the address ${given}. ${back}`);
}

/**
 * The first machine had to choose its address before a second one existed. If the second one reaches it only at its private
 * address, it moves there. It moves to a public one only on request, because the traffic of tasks may not be encrypted.
 */
export async function meetOnlyNode(
  node: NodeJson,
  canConnect: (host: string, port: string) => Promise<boolean>,
  mover: Mover,
): Promise<void> {
  const { session } = mover;
  const address = node.ManagerStatus?.Addr ?? "";
  const [host, port = ""] = [hostOf(address), portOf(address)];
  if (await canConnect(host, port)) return;
  const [{ ssh } = {}] = await findMembers([node], session);
  if (ssh === undefined) return;
  const survey = await surveyMachine(ssh, session.signal);
  const { inner, outer } = await findAddresses(ssh, survey);
  const other = host === outer ? inner : outer;
  if (other === undefined || !(await canConnect(other, port))) return;
  const found = `This machine reaches ${nameOf(node)} at ${other}, but not at ${host}.`;
  if (isPublicAddress(other) || host !== outer)
    throw new Error(
      `the machine has not joined. ${found} First run: swarm-node machine add ${ssh.address.url} --advertise-addr ${other}`,
    );
  session.say(found);
  await moveNode(
    await Login.open(ssh, survey, session),
    { advertiseAddr: `${other}:${port}` },
    mover,
  );
}
