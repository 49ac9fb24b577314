// Which machines a swarm has, and how ssh reaches them.
import type { Client, InfoJson, NodeJson } from "@waggle/client";
import {
  findContext,
  isUserContext,
  mapLimited,
  messageOf,
  readContexts,
  readSshAddress,
  type SshAddress,
  type SshContext,
} from "@waggle/client/internal";
import { Ssh, SSH_LABEL, sshAddressOf, withMachines } from "@waggle/client/internal/machines";
import { MachineError } from "../errors.ts";
import { CONCURRENT_MACHINES_MAX } from "../limits.ts";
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

/**
 * Returns the session's context. With `mayBeNew`, a missing context yields one without machines.
 *
 * @throws if it is a user context.
 */
export function contextOfSession({ context: name, env }: Session, mayBeNew = false): SshContext {
  const stored = readContexts(env).all.find((context) => context.name === name);
  const context = (mayBeNew ? stored : findContext(name, env)) ?? { name, machines: [] };
  if (!isUserContext(context)) return context;
  throw new MachineError(
    "invalid-argument",
    `the context ${name} is that of a user, and machines are managed over ssh. Name another --context.`,
  );
}

export function nameOf({ ID, Description }: NodeJson): string {
  // A node that has never connected may have no name. Old managers, which `machine update` must
  // refuse, send no description of it.
  return (Description as NodeJson["Description"] | undefined)?.Hostname ?? ID;
}

export function fetchNodeInfo(ssh: Ssh, { signal }: Session): Promise<InfoJson> {
  return withMachines([ssh], signal, (client) => client.info());
}

/**
 * Finds the machine of each node. It tries `given`, the machines of the context, and the node's
 * label. A node that joined by hand, or before 0.9.0, has no label, so it then tries the node's
 * name and address with the context's user. An address counts only if this node responds there.
 */
export async function findMembers(
  nodes: readonly NodeJson[],
  session: Session,
  given: readonly SshAddress[] = [],
): Promise<Member[]> {
  const { machines } = contextOfSession(session);
  const probes = new Map<string, Promise<ProbeResult>>();
  const probe = (address: SshAddress): Promise<ProbeResult> =>
    probes.getOrInsertComputed(address.url, () => identify(address, session));
  const user = /^.*@/.exec(machines[0]?.destination ?? "")?.[0] ?? "";
  const find = async (node: NodeJson): Promise<Member> => {
    const label = sshAddressOf(node);
    const own = label === undefined ? guessAddresses(user, node) : [label];
    for (const addresses of [[...given, ...machines], own]) {
      const found = (await Promise.all(addresses.map(probe))).find(({ id }) => id === node.ID);
      if (found !== undefined) return { node, ssh: found.ssh, versions: found.versions };
    }
    const reasons = own.map(
      async (address) =>
        (await probe(address)).problem ?? `another node answers at ${address.url}.`,
    );
    return { node, problem: (await Promise.all(reasons)).join(" ") || "it has no address." };
  };
  const members = await mapLimited(nodes, CONCURRENT_MACHINES_MAX, find);
  session.signal.throwIfAborted();
  return members;
}

/** The result of probing an SSH address. */
type ProbeResult = Omit<Member, "node"> & { readonly id?: string };

function identify(address: SshAddress, { env, signal }: Session): Promise<ProbeResult> {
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

function guessAddresses(user: string, node: NodeJson): SshAddress[] {
  const { Addr: address = "" } = node.Status;
  // A node controls its own host name, so reject names that could inject an SSH user or port.
  const hosts = [nameOf(node), address.includes(":") ? `[${address}]` : address].filter((host) =>
    /^(?:\w[\w.-]*|\[[\da-f:.]+\])$/i.test(host),
  );
  return hosts.map((host) => readSshAddress(user + host));
}

/**
 * Parses a name as an SSH address if it has `@` or `ssh:`.
 * @throws ContextError if that is malformed.
 */
export function addressIn(name: string): SshAddress | undefined {
  return /@|^ssh:/.test(name) ? readSshAddress(name) : undefined;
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
