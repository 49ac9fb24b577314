/**
 * The wire format, for a benchmark that simulates thousands of members. It can change in any
 * release.
 * @packageDocumentation
 */
export { encodeMessage } from "./codec/message/encode-message.ts";
export { defaultVersions } from "./codec/message/versions.ts";
export { decodePacket } from "./codec/packet/decode-packet.ts";
export { encodeStream } from "./codec/stream/encode-stream.ts";
export type { Announcement, PacketMessage } from "./codec/wire-messages.ts";
export { ipBytes } from "./ip.ts";
