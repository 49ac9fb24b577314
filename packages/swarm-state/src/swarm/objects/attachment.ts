import { optional, record } from "../../helpers/schema/composites.ts";
import { flag } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { longTexts, objectId, shortText } from "./fields.ts";
import type { NetworkAddress } from "./network-address.ts";

/** The container of an {@link Attachment}, as its node last saw it. */
export interface AttachedContainer {
  /** Its id in the node's Docker Engine. */
  readonly id: string;
  readonly name: string;
  /** Whether it has ended. It keeps its address then, but has no DNS names. */
  readonly isStopped: boolean;
}

/** The address of a container that is not a task, in one attachable network. */
export interface Attachment extends NetworkAddress {
  readonly id: string;
  /** DNS names of the container in this network, besides its name and id. */
  readonly aliases: readonly string[];
  /** Absent until the container has the address. */
  readonly container?: AttachedContainer | undefined;
}

/** Schema of {@link AttachedContainer}. */
export const attachedContainerSchema: Schema<AttachedContainer> = record<AttachedContainer>({
  id: shortText,
  name: shortText,
  isStopped: flag,
});

/** Schema of {@link Attachment}. */
export const attachmentSchema: Schema<Attachment> = record<Attachment>({
  id: objectId,
  networkId: objectId,
  address: shortText,
  aliases: longTexts,
  container: optional(attachedContainerSchema),
});
