// How a machine's node creates a swarm, or joins one.
import type { Client, NodeJson } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import { MachineError } from "../errors.ts";
import { JOIN_TIMEOUT_MS, MANAGERS_WANTED } from "../limits.ts";
import type { Session } from "../session.ts";
import type { DockerSwarmCoexistence } from "../setup-messages.ts";
import { type Addresses, firstNodeAdvertiseAddress, joinAddresses } from "./addresses.ts";

/** What the user has chosen for a new node. */
export interface NewNodeOptions {
  readonly role?: "manager" | "worker" | undefined;
  readonly advertiseAddr?: string | undefined;
  readonly listenAddr?: string | undefined;
}

/** A machine whose node runs, and is in no swarm. */
export interface JoiningMachine extends NewNodeOptions {
  readonly client: Client;
  readonly addresses: Addresses;
  readonly besideDocker: DockerSwarmCoexistence | undefined;
}

/** The address that a first node advertises. Without one, it takes that of its default route. */
function addressOfFirst(choices: NewNodeOptions, addresses: Addresses): string | undefined {
  return (
    choices.advertiseAddr ??
    (choices.listenAddr === undefined ? firstNodeAdvertiseAddress(addresses) : undefined)
  );
}

export async function createSwarm(machine: JoiningMachine, encrypts: boolean): Promise<void> {
  const { client, besideDocker } = machine;
  await client.swarm.init({
    AdvertiseAddr: addressOfFirst(machine, machine.addresses),
    ListenAddr: machine.listenAddr ?? besideDocker?.listenAddr,
    EncryptNetworks: encrypts,
    ...besideDocker?.init,
  });
}

/**
 * Joins the node to the swarm. The join token is sent only over SSH. A join that fails changes
 * nothing, so the next address can be tried.
 */
export async function joinSwarm(
  machine: JoiningMachine,
  manager: Client,
  session: Session,
): Promise<void> {
  const { role, advertiseAddr, listenAddr, besideDocker } = machine;
  const managers = managerAddresses(await manager.nodes.list());
  const isManager = role === undefined ? managers.length < MANAGERS_WANTED : role === "manager";
  const { JoinTokens: tokens, DataPathPort: port } = await manager.swarm.inspect();
  if (port === besideDocker?.port) {
    throw new MachineError(
      "not-joined",
      `the machine is in a Docker Swarm, whose networks use UDP port ${port}, as this swarm's do. It has not joined.` +
        " Let it leave that swarm, or begin a new swarm with this machine, under another --context.",
    );
  }
  const isChosen = (advertiseAddr ?? listenAddr) !== undefined;
  const failures = new Set<string>();
  const join = async (address: string | undefined): Promise<boolean> => {
    try {
      await machine.client.swarm.join({
        RemoteAddrs: managers,
        JoinToken: isManager ? tokens.Manager : tokens.Worker,
        AdvertiseAddr: address,
        ListenAddr: listenAddr ?? besideDocker?.listenAddr,
      });
      return true;
    } catch (error) {
      if ((await machine.client.info()).Swarm.LocalNodeState !== "inactive") throw error;
      failures.add(messageOf(error));
      return false;
    }
  };
  session.say(`Joining the swarm at ${managers.join(", ")}.`);
  for (const address of isChosen ? [advertiseAddr] : joinAddresses(machine.addresses, managers)) {
    if (failures.size > 0) session.say(`That failed. Trying with ${address ?? "its own address"}.`);
    const startMs = performance.now();
    if (await join(address)) return;
    if (performance.now() - startMs < JOIN_TIMEOUT_MS) continue;
    // A slow machine spends most of its first join loading code.
    session.say("That took too long. Trying again.");
    if (await join(address)) return;
  }
  throw new MachineError(
    "not-joined",
    [...failures, "The machine has not joined. You can run this command again."].join("\n"),
  );
}

export function managerAddresses(nodes: readonly NodeJson[]): string[] {
  return nodes.flatMap(({ ManagerStatus }) => ManagerStatus?.Addr ?? []);
}
