// Which networks the swarm's setting encrypts, and how a plain one becomes encrypted.
import type { Network, NetworkSpec, Node, Transaction, View } from "@waggle/swarm-state";
import {
  clusterOf,
  ENCRYPTION_STAGES_FEATURE,
  offersOverlay,
  swarmStateVersion,
} from "@waggle/swarm-state/internal";
import { precondition } from "../errors.ts";
import { nodeNames } from "./format.ts";

/** The state version that has `Network.encryptionStage`. */
const STAGES_STATE_VERSION = 22;

const INSTALL_WIREGUARD =
  "`swarm-node machine update --install` installs it. Elsewhere, install wireguard-tools, and wireguard-go if the kernel has no WireGuard; then restart the node.";

/** Whether the swarm encrypts the traffic between its nodes, and has more than one. */
export function needsWireGuard(view: View): boolean {
  return encryptsNetworks(view) && view.count("node") > 1;
}

export function encryptsNetworks(view: View): boolean {
  return clusterOf(view)?.spec.encryptNetworks === true;
}

/** The fields of a new network. Its options stay as the user gave them. */
export function withSwarmEncryption(
  view: View,
  spec: NetworkSpec,
): Pick<Network, "spec" | "encryptionStage"> {
  if (!encryptsNetworks(view) || spec.encrypted === true) return { spec };
  // No other node can join this one, so its networks never leave the machine.
  if (isAloneWithoutWireGuard(view)) return { spec };
  // Encrypted tunnels are not known to work yet.
  if (networksAt(view, "accepting").length > 0) return { spec, encryptionStage: "accepting" };
  return { spec: { ...spec, encrypted: true } };
}

/** @throws ControlError `failed-precondition` if a second node would get plain traffic. */
export function requireEncryptionForJoin(view: View): void {
  if (!encryptsNetworks(view) || !isAloneWithoutWireGuard(view)) return;
  throw precondition(
    `The swarm encrypts the traffic between nodes, and its only node has no WireGuard. Nothing changed. ${INSTALL_WIREGUARD}` +
      " To send plain text instead, run `swarm-node update --no-encrypt-networks` on that node.",
  );
}

/** Why the existing networks cannot be encrypted now. `undefined` if they can. */
export function whyNotEncrypt(view: View): string | undefined {
  const lacking = [...view.list("node")].filter(lacksWireGuard).map(({ id }) => id);
  if (lacking.length > 0 && view.count("node") > 1) {
    return `These nodes have no WireGuard, and would lose their networks: ${nodeNames(view, lacking)}. Nothing changed. ${INSTALL_WIREGUARD}`;
  }
  if (plainNetworks(view).length === 0) return undefined;
  const isUpdated =
    swarmStateVersion(view) >= STAGES_STATE_VERSION && ![...view.list("node")].some(lacksStages);
  return isUpdated
    ? undefined
    : "Some nodes run an earlier release, or an update is held, so encrypting would interrupt the networks. Nothing changed. Finish `swarm-node machine update` first.";
}

/**
 * Begins to encrypt the plain networks, and the leader takes them through the other stages. A
 * swarm's only node may have to get WireGuard first.
 */
export function beginEncryption(tx: Transaction): void {
  if (isAloneWithoutWireGuard(tx)) return;
  for (const network of plainNetworks(tx)) tx.update({ ...network, encryptionStage: "accepting" });
}

/** The plain networks whose encryption has not begun. */
export function plainNetworks(view: View): Network[] {
  return networksAt(view, undefined).filter(({ spec }) => spec.encrypted !== true);
}

export function networksAt(view: View, stage: Network["encryptionStage"]): Network[] {
  return [...view.list("network")].filter(({ encryptionStage }) => encryptionStage === stage);
}

/** The ids of the nodes that have yet to confirm the stage of these networks. */
export function awaitedNodes(view: View, networks: readonly Network[]): string[] {
  const awaited = new Set<string>();
  for (const { id, encryptionStage } of networks) {
    for (const node of view.listBy("node", "network", id)) {
      const { description, status } = node;
      if (status.state === "down" || description?.engine.wireGuardKey === undefined) continue;
      if (description.encryptionStage !== encryptionStage) awaited.add(node.id);
    }
  }
  return [...awaited];
}

function isAloneWithoutWireGuard(view: View): boolean {
  return view.count("node") === 1 && [...view.list("node")].some(lacksWireGuard);
}

function lacksWireGuard({ description }: Node): boolean {
  if (description === undefined) return false;
  return offersOverlay(description.engine) && description.engine.wireGuardKey === undefined;
}

function lacksStages({ description, status }: Node): boolean {
  if (description === undefined || status.state === "down") return false;
  const { engine } = description;
  return offersOverlay(engine) && engine.features?.includes(ENCRYPTION_STAGES_FEATURE) !== true;
}
