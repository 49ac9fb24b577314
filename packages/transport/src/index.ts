/**
 * Framed streams and datagrams between addresses. This entry point has the interface;
 * implementations are in `/memory`, `/node` and `/sealed`, compliance tests in `/testing`.
 * @packageDocumentation
 */
export type {
  BindOptions,
  Connection,
  Datagram,
  DatagramSocket,
  DialOptions,
  LayerOptions,
  Listener,
  ListenOptions,
  Transport,
} from "./transport.ts";
export type { Address } from "./address.ts";
export type { TransportErrorCode, TransportErrorDetails } from "./errors.ts";
export type { TransportLimits } from "./options.ts";
export type { BoundPort, ListenAndBindOptions } from "./listen-and-bind.ts";
export type { Frame, FrameDecoder, FrameDecoderLimits } from "./framing/decode.ts";
export { TransportError, isTransportError } from "./errors.ts";
export { parseAddress } from "./parse-address.ts";
export { formatAddress } from "./address.ts";
export { listenAndBind } from "./listen-and-bind.ts";
export { FRAME_HEADER_BYTES, FrameKind, encodeFrame, writeFrameHeader } from "./framing/encode.ts";
export { createFrameDecoder } from "./framing/decode.ts";
export {
  DATAGRAM_BYTES_MAX_CEILING,
  DATAGRAM_BYTES_MAX_DEFAULT,
  FRAME_BYTES_MAX_CEILING,
  FRAME_BYTES_MAX_DEFAULT,
  HOST_LENGTH_MAX,
  INBOUND_BYTES_MAX_DEFAULT,
  INBOUND_FRAMES_MAX_DEFAULT,
  KEY_ID_BYTES_MAX,
  LISTEN_AND_BIND_ATTEMPTS_MAX,
  OUTBOUND_BYTES_HIGH_WATER,
  OUTBOUND_BYTES_MAX_DEFAULT,
  PROTOCOL_NAME_LENGTH_MAX,
} from "./limits.ts";
