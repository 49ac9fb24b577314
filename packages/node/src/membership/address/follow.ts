import { formatAddress, parseAddress } from "@waggle/transport";
import type { NodeContext } from "../../base/context.ts";
import { messageOf } from "../../base/errors.ts";
import { writeIdentity } from "../../base/identity/identity-file.ts";
import type { Identity } from "../../base/identity/identity.ts";
import {
  type AddressRecord,
  isLost,
  readAddressRecord,
} from "../../peer/network/address-record.ts";

/**
 * Finds the address that the node may adopt in place of its lost one. The code is loaded lazily,
 * because few nodes ever need it.
 */
export async function findReplacementAddress(
  context: NodeContext,
  lost: AddressRecord,
): Promise<string | undefined> {
  const { replacementAddressOf } = await context.platform.load(import("./replacement.ts"));
  return replacementAddressOf(lost, context, context.platform.network);
}

/**
 * Stores and returns the identity at the machine's new address. Returns the given one if the node
 * stays where it is.
 */
export async function followAddress(context: NodeContext, identity: Identity): Promise<Identity> {
  const { dataDirectory, platform, logger } = context;
  const record = await readAddressRecord(platform.disk, dataDirectory);
  if (record === undefined || !isLost(record, identity, platform.network)) return identity;
  const [from, to] = [record.address, await findReplacementAddress(context, record)];
  if (to === undefined) return identity;
  const move = (address: string): string => {
    const { host, port } = parseAddress(address);
    return host === from ? formatAddress({ host: to, port }) : address;
  };
  const moved = {
    ...identity,
    listenAddress: move(identity.listenAddress),
    advertiseAddress: move(identity.advertiseAddress),
  };
  try {
    await writeIdentity(platform.disk, dataDirectory, moved);
  } catch (error) {
    logger.error("cannot store the machine's new address", { from, to, error: messageOf(error) });
    return identity;
  }
  logger.warn("the machine has a new address, and the node follows it", { from, to });
  return moved;
}
