// Which machines a swarm has, and how ssh reaches them.
import type { Client, InfoJson, NodeJson } from "@waggle/client";
import {
  findContext,
  isUserContext,
  messageOf,
  readContexts,
  readSshAddress,
  type SshAddress,
  type SshContext,
} from "@waggle/client/internal";
import { Ssh, SSH_LABEL, sshAddressOf, withMachines } from "@waggle/client/internal/machines";
import { MACHINES_AT_ONCE } from "../limits.ts";
import type { Session } from "../session.ts";

/** A node, and its machine. */
export interface Member {
  readonly node: NodeJson;
  /** Absent if no known address leads to this node. */
  readonly ssh?: Ssh | undefined;
  readonly versions?: { readonly release: string; readonly nodeJs: string } | undefined;
  /** Why `ssh` is absent. */
  readonly problem?: string | undefined;
}

/** The session's context. Only with `mayBeNew` it need not exist, and then has no machines. @throws if it is that of a user. */
export function contextOfSession({ context: name, env }: Session, mayBeNew = false): SshContext {
  const stored = readContexts(env).all.find((context) => context.name === name);
  const context = (mayBeNew ? stored : findContext(name, env)) ?? { name, machines: [] };
  if (!isUserContext(context)) return context;
  throw new Error(
    `the context ${name} is that of a user, and machines are managed over ssh. Name another --context.`,
  );
}

export function nameOf({ ID, Description }: NodeJson): string {
  // The API has no description of a node that has never connected.
  return (Description as NodeJson["Description"] | undefined)?.Hostname ?? ID;
}

export function infoOf(ssh: Ssh, { signal }: Session): Promise<InfoJson> {
  return withMachines([ssh], signal, (client) => client.info());
}

/**
 * Finds the machine of each node. It tries the machines of the context, the node's label, and the node's address with the user
 * of the context, since earlier releases wrote no label. An address counts only if this node answers there.
 */
export async function findMembers(nodes: readonly NodeJson[], session: Session): Promise<Member[]> {
  const { machines } = contextOfSession(session);
  const answers = new Map<string, Promise<Answer>>();
  const ask = (address: SshAddress): Promise<Answer> => {
    const answer = answers.get(address.url) ?? identify(address, session);
    answers.set(address.url, answer);
    return answer;
  };
  const user = /^.*@/.exec(machines[0]?.destination ?? "")?.[0] ?? "";
  const find = async (node: NodeJson): Promise<Member> => {
    const known = (await Promise.all(machines.map(ask))).find(({ id }) => id === node.ID);
    const address = sshAddressOf(node) ?? guessAddress(user, node);
    const found = known ?? (address && (await ask(address)));
    if (found?.id === node.ID) return { node, ssh: found.ssh, versions: found.versions };
    const other = address ? `another node answers at ${address.url}.` : "it has no address.";
    return { node, problem: found?.problem ?? other };
  };
  const members: Member[] = [];
  const queue = nodes.entries();
  const work = async (): Promise<void> => {
    for (const [index, node] of queue) members[index] = await find(node);
  };
  await Promise.all(Array.from({ length: MACHINES_AT_ONCE }, work));
  session.signal.throwIfAborted();
  return members;
}

/** What answers at an address. */
type Answer = Omit<Member, "node"> & { readonly id?: string };

function identify(address: SshAddress, { env, signal }: Session): Promise<Answer> {
  const ssh = new Ssh(address, env, "never");
  return withMachines([ssh], signal, async (client) => {
    const { Version, GoVersion, Components } = await client.version();
    // With an Engine, the main fields are that Engine's.
    const own = Components?.find(({ Name }) => Name === "Waggle");
    const nodeJs = String(own?.Details?.["Runtime"] ?? GoVersion).replace(/^\D+/, "");
    const versions = { release: own?.Version ?? Version, nodeJs };
    return { ssh, versions, id: (await client.info()).Swarm.NodeID };
  }).catch((error: unknown) => ({ problem: messageOf(error) }));
}

function guessAddress(
  user: string,
  { Status: { Addr: host = "" } }: NodeJson,
): SshAddress | undefined {
  try {
    return readSshAddress(user + (host.includes(":") ? `[${host}]` : host));
  } catch {
    return undefined;
  }
}

/** Whether a user means this node by a host name, an id, or the machine's address for ssh. */
export function isNamed(node: NodeJson, name: string): boolean {
  const url = name.startsWith("ssh://") ? name : `ssh://${name}`;
  return node.ID === name || nameOf(node) === name || sshAddressOf(node)?.url === url;
}

/** Records in the swarm how ssh reaches a node. */
export async function recordAddress(
  client: Client,
  node: NodeJson,
  { url }: SshAddress,
): Promise<void> {
  if (sshAddressOf(node)?.url === url) return;
  await client.nodes.update(node.ID, (spec) => ({
    ...spec,
    Labels: { ...spec.Labels, [SSH_LABEL]: url },
  }));
}
