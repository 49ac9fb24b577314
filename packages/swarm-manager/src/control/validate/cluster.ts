import { isIP } from "node:net";
import type { AddressPool, ClusterSpec } from "@waggle/swarm-state";
import { DEFAULT_CLUSTER_NAME } from "@waggle/swarm-state/internal";
import { overlaps, parseSubnet, type Subnet } from "../../addressing/ipv4.ts";
import { NODE_CERTIFICATE_MS_MIN } from "../../authority/limits.ts";
import { reservedRangeIn } from "../../addressing/reserved-ranges.ts";
import { NODE_WAIT_MS_MAX, NODE_WAIT_MS_MIN } from "../../liveness/limits.ts";
import { invalid } from "../../errors.ts";
import { TRUSTED_SUBNETS_MAX } from "../../rules/limits.ts";
import {
  DATA_PATH_PORT_MAX,
  DATA_PATH_PORT_MIN,
  SUBNET_PREFIX_MAX,
  SUBNET_PREFIX_MIN,
} from "../limits.ts";

/** Settings of a new swarm. */
export interface NewClusterSettings {
  /** Default: `defaultClusterSpec()` of swarm-state. */
  readonly spec?: ClusterSpec | undefined;
  /**
   * The subnets that new networks get. Cannot be changed later. Default: `DEFAULT_ADDRESS_POOL` of
   * swarm-state.
   */
  readonly addressPool?: AddressPool | undefined;
  /** UDP port of the overlay networks. Cannot be changed later. Default 4789. */
  readonly dataPathPort?: number | undefined;
}

/** Checks the settings before the swarm is created. @throws ControlError `invalid-argument` */
export function validateNewCluster({ spec, addressPool, dataPathPort }: NewClusterSettings): void {
  if (spec !== undefined) validateCluster(spec);
  if (addressPool !== undefined) validateAddressPool(addressPool);
  if (dataPathPort !== undefined) validateDataPathPort(dataPathPort);
}

function validateDataPathPort(port: number): void {
  if (Number.isInteger(port) && port >= DATA_PATH_PORT_MIN && port <= DATA_PATH_PORT_MAX) return;
  throw invalid(
    `Datapath port ${port} is not in valid range (${DATA_PATH_PORT_MIN}-${DATA_PATH_PORT_MAX})`,
  );
}

function validateAddressPool({ subnets, networkBits }: AddressPool): void {
  if (networkBits < SUBNET_PREFIX_MIN || networkBits > SUBNET_PREFIX_MAX) {
    throw invalid(
      `the subnets of networks cannot have ${networkBits} bits: use ${SUBNET_PREFIX_MIN} to ${SUBNET_PREFIX_MAX}`,
    );
  }
  const seen: Subnet[] = [];
  for (const text of subnets) {
    const subnet = parseSubnet(text);
    if (subnet === undefined) {
      throw invalid(`invalid address pool ${text}: expected an IPv4 subnet such as 10.20.0.0/16`);
    }
    const reserved = reservedRangeIn(subnet);
    if (reserved !== undefined) {
      throw invalid(`address pool ${text} has ${reserved}: choose another pool`);
    }
    if (subnet.prefixLength > networkBits) {
      throw invalid(`address pool ${text} is smaller than one subnet of ${networkBits} bits`);
    }
    if (seen.some((other) => overlaps(other, subnet))) {
      throw invalid(`address pool ${text} overlaps another one`);
    }
    seen.push(subnet);
  }
}

/** Validates a cluster spec. @throws ControlError `invalid-argument` */
export function validateCluster(spec: ClusterSpec): void {
  if (spec.name !== DEFAULT_CLUSTER_NAME) {
    throw invalid("modification of cluster name is not allowed");
  }
  if (!Number.isSafeInteger(spec.taskHistoryLimit)) {
    throw invalid("the task history limit must be a whole number");
  }
  if (
    !Number.isSafeInteger(spec.raftSnapshotIntervalEntries) ||
    spec.raftSnapshotIntervalEntries < 1
  ) {
    throw invalid("the snapshot interval must be at least one entry");
  }
  if (!Number.isSafeInteger(spec.raftTrailingEntries) || spec.raftTrailingEntries < 0) {
    throw invalid("the number of log entries for slow followers cannot be negative");
  }
  if ((spec.nodeCertificateMs ?? Infinity) < NODE_CERTIFICATE_MS_MIN) {
    throw invalid("minimum certificate expiry time is: 1h0m0s");
  }
  if (!isNodeWait(spec.nodeDownMs)) {
    throw invalid(
      "the time until a crashed node is down must be 1 s to 1 h, and the heartbeat period twice that",
    );
  }
  if (!isNodeWait(spec.nodeRestartMs)) {
    throw invalid("the time that a node gets for a restart must be 1 s to 1 h");
  }
  if ((spec.expectBackupMs ?? 1) <= 0) {
    throw invalid("the interval of expected backups must be above 0");
  }
  validateTrustedSubnets(spec.trustedProxies?.subnets ?? []);
}

function validateTrustedSubnets(subnets: readonly string[]): void {
  if (subnets.length > TRUSTED_SUBNETS_MAX) {
    throw invalid(`a swarm can trust ${TRUSTED_SUBNETS_MAX} subnets. Nothing was changed.`);
  }
  for (const subnet of subnets) {
    const [, address = "", bits = "1"] = /^([\d.:a-f]+)(?:\/(\d{1,3}))?$/i.exec(subnet) ?? [];
    if (isIP(address) === 0 || Number(bits) > (isIP(address) === 4 ? 32 : 128)) {
      throw invalid(
        `a trusted proxy must be an IP address or a subnet, such as 10.0.0.0/24, not ${JSON.stringify(subnet)}. Nothing was changed.`,
      );
    }
    if (Number(bits) === 0) {
      throw invalid(
        `with ${subnet}, every client could choose its own address. Nothing was changed. Name the addresses of your load balancer.`,
      );
    }
  }
}

function isNodeWait(ms: number | undefined): boolean {
  return ms === undefined || (ms >= NODE_WAIT_MS_MIN && ms <= NODE_WAIT_MS_MAX);
}
