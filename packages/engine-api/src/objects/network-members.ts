import type { NetworkJson, NetworkMemberJson } from "@waggle/client";
import type { NodeView, ServiceView } from "@waggle/swarm-manager";
import type { Network, Task } from "@waggle/swarm-state";
import { macOf, taskName } from "@waggle/swarm-state/internal";
import { writeAddress, writeIpv6Address } from "./network.ts";
import { hostOf } from "./node.ts";

/** Everything that may be connected to a network. */
export interface NetworkMembers {
  /** The running tasks in the network. */
  readonly tasks: readonly Task[];
  readonly nodes: readonly NodeView[];
  readonly services: readonly ServiceView[];
  /** This node. As in Docker, only its own containers are listed. */
  readonly nodeId: string;
}

/** The fields `Containers` and `Peers` of a network. */
export function writeNetworkMembers(
  network: Network,
  members: NetworkMembers,
): Pick<NetworkJson, "Containers" | "Peers"> {
  const peers = members.nodes
    .filter(({ node }) => node.addresses?.some(({ networkId }) => networkId === network.id))
    .map(({ node }) => ({ Name: node.id.slice(0, 12), IP: hostOf(node.status.address) }));
  const tasks = members.tasks
    .filter(({ nodeId }) => nodeId === members.nodeId)
    .map((task) => [containerIdOf(task), writeMember(memberOf(task, network), network)] as const);
  const own = members.nodes.find(({ node }) => node.id === members.nodeId);
  const attached = attachedTo(network, own ? [own] : []).map(
    (member) => [member.containerId, writeMember(member, network)] as const,
  );
  return {
    Containers: Object.fromEntries([...tasks, ...attached]),
    ...(peers.length === 0 ? {} : { Peers: peers }),
  };
}

/** Plain processes have no container id; use the task id. */
function containerIdOf({ id, status }: Task): string {
  const containerId = status.container?.containerId ?? "";
  return containerId === "" ? id : containerId;
}

interface Member {
  readonly id: string;
  readonly name: string;
  readonly address: string;
}

/** The containers in the network that are not tasks and have not ended. */
function attachedTo(
  network: Network,
  nodes: readonly NodeView[],
): readonly (Member & { readonly containerId: string })[] {
  return nodes
    .flatMap(({ node }) => node.attachments ?? [])
    .flatMap(({ id, networkId, address, container }) =>
      networkId === network.id && container?.isStopped === false
        ? [{ id, address, name: container.name, containerId: container.id }]
        : [],
    );
}

function writeMember({ id, name, address }: Member, network: Network): NetworkMemberJson {
  return {
    Name: name,
    EndpointID: id,
    // Docker derives the MAC address from the IP address.
    MacAddress: macOf(address),
    IPv4Address: writeAddress({ networkId: network.id, address }, new Map([[network.id, network]])),
    IPv6Address: writeIpv6Address(address, network) ?? "",
  };
}

/** The field `Services` of a network, for `docker network inspect --verbose`. */
export function writeNetworkServices(
  network: Network,
  { services, tasks, nodes }: NetworkMembers,
): Pick<NetworkJson, "Services"> {
  const writeTasks = (members: readonly Member[]) =>
    members.map(({ id, name, address }) => ({
      Name: name,
      EndpointID: id,
      EndpointIP: address,
      Info: null,
    }));
  const shown = services.flatMap(({ service }) => {
    const own = tasks.filter((task) => task.serviceId === service.id);
    const virtual = service.endpoint?.virtualAddresses.find(
      ({ networkId }) => networkId === network.id,
    );
    if (own.length === 0 && virtual === undefined) return [];
    const ports = service.endpoint?.ports ?? [];
    const entry = {
      VIP: virtual?.address ?? "",
      Ports: ports.map((port) => `Target: ${port.targetPort}, Publish: ${port.publishedPort}`),
      LocalLBIndex: 0,
      Tasks: writeTasks(own.map((task) => memberOf(task, network))),
    };
    return [[service.spec.name, entry] as const];
  });
  // As in Docker, the attached containers of all nodes are listed as a service without a name.
  const attached = writeTasks(attachedTo(network, nodes));
  const unnamed = { "": { VIP: "", Ports: [], LocalLBIndex: 0, Tasks: attached } };
  return { Services: { ...Object.fromEntries(shown), ...(attached.length > 0 ? unnamed : {}) } };
}

function memberOf(task: Task, { id }: Network): Member {
  const address = task.addresses?.find(({ networkId }) => networkId === id)?.address ?? "";
  return { id: task.id, name: taskName(task), address };
}
