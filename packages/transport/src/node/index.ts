/**
 * Transports over TCP and UDP, based on `node:net` and `node:dgram`.
 * @packageDocumentation
 */
export type { NodeTransportOptions, TcpTransportOptions } from "./options.ts";
export type { SharedPorts, SharedPortsStats, WireKind } from "./shared-ports.ts";
export type { SocketReceiver, TcpPort } from "./tcp-port.ts";
export type { NodeTransport, NodeTransportStats } from "./transport.ts";
export { createSharedPorts } from "./shared-ports.ts";
export { createTcpTransport } from "./transport.ts";
