export { CodecError, type CodecErrorCode, isCodecError } from "./errors.ts";
export {
  ENCODER_BLOCK_BYTES,
  ENTRIES_PER_MESSAGE_MAX,
  GROUP_DEPTH_MAX,
  LIST_ELEMENTS_MAX,
} from "./limits.ts";
export type { WireFormat } from "./format.ts";
export { createWideIdTable, type WideIds, type WideIdTable } from "./wide-ids.ts";
export { PRESENT_EMPTY } from "./write.ts";
export { encodeMessage, encodeMessageInto, encodedMessageSize } from "./encode-message.ts";
export { createMessageEncoder, type MessageEncoder } from "./encoder.ts";
export { decodeMessage } from "./decode-message.ts";
export { decodeEntry, encodeEntry, encodedEntrySize } from "./entry.ts";
export { decodeHardState, encodeHardState } from "./hard-state.ts";
export { decodeConfState, encodeConfState } from "./conf-state.ts";
export {
  decodeSnapshot,
  decodeSnapshotMetadata,
  encodeSnapshot,
  encodeSnapshotMetadata,
} from "./snapshot.ts";
export { confChangeOf, decodeConfChange, encodeConfChange } from "./conf-change.ts";
export { type ConfChangeV1, decodeConfChangeV1, encodeConfChangeV1 } from "./conf-change-v1.ts";
