import { isIPv6 } from "node:net";
import type { SetupRequest } from "@waggle/machines";
import { systemDisk } from "@waggle/node/internal";
import {
  isLost,
  readAddressRecord,
  readIdentity,
  parseAddressOption,
  systemNetwork,
} from "@waggle/node/internal/maintenance";
import { formatAddress, parseAddress } from "@waggle/transport";

/**
 * The `run` options that move a node from an address that its machine has lost to the requested
 * one. `machine add` moves other nodes later, but at a lost address a node may fail to start or to
 * find a leader.
 */
export async function optionsAfterLostAddress(
  dataDirectory: string,
  { advertiseAddr: given, listenAddr }: SetupRequest["wanted"] = {},
): Promise<string[]> {
  const record = await readAddressRecord(systemDisk, dataDirectory);
  if (given === undefined || record === undefined) return [];
  const stored = await readIdentity(systemDisk, dataDirectory);
  if (stored === undefined) return [];
  // Autolock encrypts the listen address.
  const addresses = { listenAddress: stored.advertiseAddress, ...stored };
  if (!isLost(record, addresses, systemNetwork)) return [];
  const former = parseAddress(addresses.listenAddress);
  const { host, port = former.port } = parseAddressOption(given, "--advertise-addr");
  const isOwn = systemNetwork
    .addresses()
    .some(({ address, interfaceName }) => host === address || host === interfaceName);
  const everywhere = isIPv6(host) ? "::" : "0.0.0.0";
  const listen = listenAddr ?? formatAddress({ host: isOwn ? host : everywhere, port });
  return [`--advertise-addr=${given}`, `--listen-addr=${listen}`];
}
