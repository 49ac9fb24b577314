import { record } from "../../helpers/schema/composites.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { objectId, shortText } from "./fields.ts";

/** An address in an overlay network. Tasks, nodes and services never share one. */
export interface NetworkAddress {
  readonly networkId: string;
  /** IPv4, without prefix length. */
  readonly address: string;
}

export const networkAddressSchema: Schema<NetworkAddress> = record<NetworkAddress>({
  networkId: objectId,
  address: shortText,
});
