import type { BridgeSet } from "./table-bridge.ts";
import type { Ipv4Set } from "./table.ts";

/**
 * Sets and maps of the nftables table whose elements depend on the state. The table for IPv6 adds
 * `6` to their names.
 */
export type TableSet = Ipv4Set | `${Ipv4Set}6` | BridgeSet;

/** An object in the kernel that this package manages. Each has a unique identity. */
export type Resource =
  | { readonly kind: "bridge"; readonly name: string; readonly mac: string; readonly mtu: number }
  | {
      readonly kind: "tunnel";
      readonly name: string;
      readonly bridge: string;
      readonly vxlanId: number;
      readonly port: number;
      readonly local: string;
      /** The WireGuard device that carries its packets, if the network is encrypted. */
      readonly via?: string | undefined;
      readonly mtu: number;
    }
  /** This host's WireGuard device. `address` has a prefix length. */
  | {
      readonly kind: "wireguard";
      readonly name: string;
      readonly port: number;
      readonly address: string;
      readonly mtu: number;
    }
  /** Another host that the WireGuard device exchanges packets with. */
  | {
      readonly kind: "peer";
      readonly device: string;
      readonly publicKey: string;
      readonly endpoint: string;
    }
  /** An IPv6 address for which this host answers neighbour solicitations. */
  | { readonly kind: "proxy"; readonly device: string; readonly address: string }
  /** A file below `/proc/sys`. */
  | { readonly kind: "setting"; readonly path: string; readonly value: string }
  /** An address of this host with prefix length. */
  | { readonly kind: "address"; readonly device: string; readonly address: string }
  /** The MAC address for an address of a member (ARP entry). */
  | {
      readonly kind: "neighbour";
      readonly device: string;
      readonly address: string;
      readonly mac: string;
    }
  /** The host to which frames for a MAC address are sent (forwarding entry). */
  | {
      readonly kind: "path";
      readonly device: string;
      readonly mac: string;
      readonly host: string;
      readonly via?: string | undefined;
    }
  /**
   * An element of a set (without a value) or a map. Parts of keys and values are joined by ` . `.
   */
  | {
      readonly kind: "element";
      readonly set: TableSet;
      readonly key: string;
      readonly value: string;
    }
  /** A chain that distributes connections evenly over its targets. */
  | { readonly kind: "balancer"; readonly chain: string; readonly targets: number };

/** A value that no wanted resource has, so that the resource is replaced. */
export const DAMAGED = "damaged";

/** The resources of one kind. */
export type OfKind<K extends Resource["kind"]> = Extract<Resource, { readonly kind: K }>;

/** Identifies a resource. Two resources with the same identity are versions of one object. */
export function identityOf(resource: Resource): string {
  switch (resource.kind) {
    case "bridge":
    case "tunnel":
    case "wireguard":
      return `${resource.kind} ${resource.name}`;
    case "peer":
      return `peer ${resource.device} ${resource.publicKey}`;
    case "setting":
      return `setting ${resource.path}`;
    case "address":
    case "neighbour":
    case "proxy":
      return `${resource.kind} ${resource.device} ${resource.address}`;
    case "path":
      return `path ${resource.device} ${resource.mac}`;
    case "element":
      return `element ${resource.set} ${resource.key}`;
    case "balancer":
      return `balancer ${resource.chain}`;
  }
}

/** The part of a resource that can change. */
export function contentOf(resource: Resource): string {
  switch (resource.kind) {
    case "bridge":
      return `${resource.mac} ${resource.mtu}`;
    case "tunnel":
      return `${resource.bridge} ${resource.vxlanId} ${resource.port} ${resource.local} ${resource.via ?? ""} ${resource.mtu}`;
    case "wireguard":
      return `${resource.port} ${resource.address} ${resource.mtu}`;
    case "peer":
      return resource.endpoint;
    case "setting":
    case "element":
      return resource.value;
    case "address":
    case "proxy":
      return "";
    case "neighbour":
      return resource.mac;
    case "path":
      return `${resource.host} ${resource.via ?? ""}`;
    case "balancer":
      return String(resource.targets);
  }
}

/** Whether the resource is a network device. */
export function isDevice(
  resource: Resource | undefined,
): resource is Extract<Resource, { readonly name: string }> {
  return resource !== undefined && "name" in resource;
}

export function isSame(left: Resource | undefined, right: Resource | undefined): boolean {
  if (left === undefined || right === undefined) return left === right;
  return left.kind === right.kind && contentOf(left) === contentOf(right);
}

export function element(set: TableSet, key: string, value = ""): Resource {
  return { kind: "element", set, key, value };
}

/**
 * Whether two versions of a bridge or tunnel differ only in their MTU, which can be changed without
 * any loss.
 */
export function differsInMtu(before: Resource | undefined, after: Resource | undefined): boolean {
  if (before === undefined || (after?.kind !== "bridge" && after?.kind !== "tunnel")) return false;
  return (
    "mtu" in before && before.mtu !== after.mtu && isSame(before, { ...after, mtu: before.mtu })
  );
}
