// Where the copy stores of a standby belong: not on a drained node, and not on the node of their
// volumes.
import type { Node, StoreTransfer, View, Volume } from "@waggle/swarm-state";
import { conditionsOf, type VolumeUser } from "@waggle/swarm-state/internal";
import { offersVolumes } from "../../rules/offers-volumes.ts";
import { pointStoresOf, receivesCopies } from "../../rules/copy-stores.ts";
import { nodeStateText } from "../../rules/volume-advice.ts";
import { hasPlatform, meetsConstraints } from "../placement.ts";
import { isAvailable } from "../task-predicates.ts";
import { allConsumersOf } from "./consumers.ts";

/** A copy store with recovery points, and the volumes that record it. */
export interface RecoveryPointStore {
  readonly storeId: string;
  readonly node: Node;
  readonly volumes: readonly Volume[];
  /** Whether it is a current standby copy. It can move only after a new copy has replaced it. */
  readonly isCurrent: boolean;
  readonly transfer: StoreTransfer | undefined;
}

/**
 * Looks up a copy store. Returns `undefined` if no volume has recovery points in it, or if its node
 * was removed.
 */
export function pointStoreOf(view: View, storeId: string): RecoveryPointStore | undefined {
  const all = [...view.listBy("volume", "standby", storeId)];
  const recordOf = ({ standby }: Volume) =>
    pointStoresOf(standby).find((each) => each.storeId === storeId);
  const volumes = all.filter(recordOf);
  const node = view.get("node", volumes.map(recordOf)[0]?.nodeId ?? "");
  const isCurrent = all.some(({ standby }) => receivesCopies(standby, storeId));
  return node && { storeId, node, volumes, isCurrent, transfer: transferOf(view, storeId) };
}

/** The transfer whose source is this store. */
export function transferOf(view: View, storeId: string): StoreTransfer | undefined {
  return [...view.listBy("volume", "standby", storeId)]
    .flatMap(({ standby }) => standby?.transfers ?? [])
    .find(({ from }) => from.storeId === storeId);
}

/** Whether the store is on a drained node, or on the node of one of its volumes. */
export function isMisplaced({ node, volumes }: RecoveryPointStore): boolean {
  return node.spec.availability === "drain" || volumes.some(({ nodeId }) => nodeId === node.id);
}

/** Why the node can neither send nor receive a copy store, with advice. */
export function whyNoTransfer(view: View, node: Node): string | undefined {
  if (node.status.state !== "ready") {
    return `They are on ${nodeStateText(view, node.id)}. Start it.`;
  }
  if (!offersVolumes(node)) {
    return "Their node cannot reach its Docker Engine. Start the Engine.";
  }
  return undefined;
}

/**
 * The nodes that can take a misplaced store, best first: that of the standby, other suitable ones,
 * and the volumes' own.
 */
export function destinationsOf(view: View, { node: source, volumes }: RecoveryPointStore): Node[] {
  const users = volumes.flatMap(({ name }) => allConsumersOf(view, name));
  const isHome = ({ id }: Node): boolean => volumes.some(({ nodeId }) => nodeId === id);
  const isStandby = ({ id }: Node): boolean =>
    volumes.some(({ standby }) => standby?.copy?.nodeId === id);
  const isDrained = source.spec.availability === "drain";
  const wantsCopy = volumes.some(({ standby }) => standby?.settings !== undefined);
  const candidates = [...view.list("node")].filter(
    (node) =>
      node.id !== source.id &&
      node.spec.availability !== "drain" &&
      whyNoTransfer(view, node) === undefined,
  );
  const others = candidates.filter(
    (node) => !isHome(node) && canHostStandby(node, { volumes, users }),
  );
  const standbys = others.filter(isStandby);
  // A fresh copy matters more than old points, so it gets the disk space and the network first.
  if (!isDrained && wantsCopy && standbys.length === 0) return [];
  return [
    ...standbys,
    ...others.filter((node) => !isStandby(node) && isAvailable(node)),
    ...(isDrained ? candidates.filter(isHome) : []),
  ];
}

/**
 * Whether the node has disk space, and all tasks that mount the volumes could run there after a
 * failover.
 */
export function canHostStandby(
  node: Node,
  {
    volumes,
    users,
  }: { readonly volumes: readonly Volume[]; readonly users: readonly VolumeUser[] },
): boolean {
  if (node.id === volumes[0]?.nodeId || node.spec.availability === "drain") return false;
  if (conditionsOf(node).some(({ kind }) => kind === "disk")) return false;
  return users.every(({ spec }) => meetsConstraints(node, spec) && hasPlatform(node, spec));
}
