import type { NetworkSpec } from "@waggle/swarm-state";
import { parseIpv4 } from "@waggle/swarm-state/internal";
import { contains, parseSubnet } from "../../addressing/ipv4.ts";
import { reservedRangeIn } from "../../addressing/reserved-ranges.ts";
import { invalid } from "../../errors.ts";
import {
  NETWORK_MTU_MAX,
  NETWORK_MTU_MIN,
  SUBNET_PREFIX_MAX,
  SUBNET_PREFIX_MIN,
} from "../limits.ts";
import { validateName } from "./values.ts";

/** Checks a network spec on its own. @throws ControlError `invalid-argument` */
export function validateNetwork(spec: NetworkSpec): void {
  validateName(spec.name);
  if (spec.ingress && spec.attachable) throw invalid("ingress network cannot be attachable");
  if (spec.ingress && spec.internal) throw invalid("ingress network cannot be internal");
  if ("encrypted" in spec.driver.options && spec.encrypted !== true) {
    throw invalid("the driver option encrypted needs the field encrypted");
  }
  if (spec.addressing !== undefined) validateAddressing(spec.addressing);
  validateMtu(spec.driver.options["com.docker.network.driver.mtu"]);
}

function validateMtu(text: string | undefined): void {
  if (text === undefined) return;
  const mtu = /^\d+$/.test(text) ? Number(text) : 0;
  if (mtu >= NETWORK_MTU_MIN && mtu <= NETWORK_MTU_MAX) return;
  throw invalid(
    `the MTU must be a number from ${NETWORK_MTU_MIN} to ${NETWORK_MTU_MAX}, not ${text}`,
  );
}

function validateAddressing({
  subnet: text,
  range: rangeText,
  gateway: gatewayText,
}: NonNullable<NetworkSpec["addressing"]>): void {
  const subnet = parseSubnet(text);
  if (subnet === undefined) throw invalid(`ipam configuration: invalid subnet ${text}`);
  if (subnet.prefixLength < SUBNET_PREFIX_MIN || subnet.prefixLength > SUBNET_PREFIX_MAX) {
    throw invalid(
      `ipam configuration: subnet ${text} has an unsupported size: use /${SUBNET_PREFIX_MIN} to /${SUBNET_PREFIX_MAX}`,
    );
  }
  const reserved = reservedRangeIn(subnet);
  if (reserved !== undefined) {
    throw invalid(`ipam configuration: subnet ${text} has ${reserved}: choose another subnet`);
  }
  if (rangeText !== undefined) {
    const range = parseSubnet(rangeText);
    if (range === undefined || !contains(subnet, range)) {
      throw invalid(`ipam configuration: range ${rangeText} is not a part of subnet ${text}`);
    }
  }
  if (gatewayText === undefined) return;
  const gateway = parseIpv4(gatewayText);
  if (gateway === undefined || !contains(subnet, { first: gateway, size: 1 })) {
    throw invalid(`ipam configuration: gateway ${gatewayText} is not in subnet ${text}`);
  }
}
