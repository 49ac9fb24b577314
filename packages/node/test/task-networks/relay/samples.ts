import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkMember, NetworkService, Task } from "@waggle/swarm-state";
import { defaultTaskSpec } from "@waggle/swarm-state";
import { MemberIndex } from "../../../src/task-networks/member-index.ts";
import {
  RelayState,
  type RelayStateOptions,
} from "../../../src/task-networks/relay/relay-state.ts";

export const TCP_3000 = { protocol: "tcp", port: 3000 } as const;

/** A service that publishes 8080:3000, and has its name in the network `back`. */
export function service(id: string, change: Partial<NetworkService> = {}): NetworkService {
  return {
    kind: "endpoint",
    id,
    networks: [
      { networkId: "ingress", names: [] },
      { networkId: "back", names: [id] },
    ],
    ports: [
      { name: "", protocol: "tcp", publishedPort: 8080, targetPort: 3000, publishMode: "ingress" },
    ],
    targetPorts: [TCP_3000],
    ...change,
  };
}

/** A task of `web` with an address in the ingress network, or a node if `id` is `nodeId`. */
export function member(
  id: string,
  nodeId: string,
  change: Partial<NetworkMember> = {},
): NetworkMember {
  return {
    kind: "member",
    id,
    nodeId,
    host: `host-${nodeId}`,
    relayPort: 4789,
    addresses: [{ networkId: "ingress", address: `address-${id}` }],
    serviceId: id === nodeId ? "" : "web",
    names: [],
    ready: true,
    ...change,
  };
}

/** As {@link member}, on a node without overlay networks. */
export function relayed(
  id: string,
  nodeId: string,
  change: Partial<NetworkMember> = {},
): NetworkMember {
  const fields = { addresses: [], relayNetworkIds: ["ingress"], targetPorts: [TCP_3000] };
  return member(id, nodeId, { ...fields, ...change });
}

/** The relay state of the node `n1`, and a function that applies an update to it. */
export function openRelayState(options: Pick<RelayStateOptions, "hasOverlay" | "localPortOf">) {
  const members = new MemberIndex();
  const routePorts = { http: 80, https: 443 };
  const state = new RelayState({ ...options, nodeId: "n1", members, host: "::", routePorts });
  const update = (fields: Partial<NetworkUpdate>): void =>
    state.update(members.apply({ complete: false, changed: [], removed: [], ...fields }));
  return { state, update };
}

/** A process of the service `self`. */
export function task(env: readonly string[], change: Partial<Task> = {}): Task {
  const spec = defaultTaskSpec({ image: "process" });
  return {
    kind: "task",
    id: "t1",
    version: 1,
    createdAtMs: 0,
    updatedAtMs: 0,
    serviceId: "self",
    service: { name: "self", labels: {} },
    slot: 1,
    nodeId: "n1",
    spec: { ...spec, container: { ...spec.container, env } },
    specVersion: 1,
    status: {
      state: "assigned",
      timestampMs: 0,
      appliedAtMs: 0,
      message: "",
      error: "",
      container: undefined,
    },
    desiredState: "running",
    startAfterMs: undefined,
    ...change,
  };
}
