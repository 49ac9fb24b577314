/**
 * What only the other packages of Waggle need. This entry point promises nothing: any release may
 * change it.
 * @packageDocumentation
 */
export { ensureProxySocket } from "./docker/socket/socket-proxy.ts";
export { countForGc, withPeriodicGc } from "./system/periodic-gc.ts";
export { readDiskSpace } from "./system/disk-space.ts";
export { readTcpSockets, type TcpSocket } from "./system/tcp-sockets.ts";
export { engineSeesPath } from "./docker/engine/path-visibility.ts";
export { createDiskMeter, type DiskMeter } from "./space/disk-meter.ts";
