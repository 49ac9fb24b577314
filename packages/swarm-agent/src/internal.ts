/**
 * What only the other packages of Waggle need. This entry point promises nothing: any release may change it.
 * @packageDocumentation
 */
export { provideSteadySocket } from "./docker/socket/steady-socket.ts";
export { collected } from "./system/collect.ts";
export { readDiskSpace } from "./system/disk-space.ts";
export { readTcpSockets, type TcpSocket } from "./system/tcp-sockets.ts";
export { engineSeesPath } from "./docker/engine/sees-path.ts";
export { createDiskMeter, type DiskMeter, type DiskMeterOptions } from "./space/disk-meter.ts";
