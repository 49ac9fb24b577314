import type { VolumeAccess } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/logger.ts";
import { serveStream, type StreamServerOptions } from "../../peer/streams/server.ts";
import type { StreamTable } from "../../peer/streams/table.ts";
import { COPY_CALLS, copyHandlers } from "./copy-calls.ts";
import { ENGINE_CALLS, engineHandlers } from "./engine-calls.ts";
import { FILE_CALLS, fileHandlers } from "./file-calls.ts";
import { VOLUME_RESPONSE_FORMAT } from "./format.ts";
import { POINT_CALLS, pointHandlers } from "./point-calls.ts";

export interface VolumeServerOptions {
  readonly protocol: "volumes" | "volumeFiles" | "volumeCopies" | "volumePoints";
  readonly open: (signal: AbortSignal) => Promise<VolumeAccess>;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Accept<T extends StreamTable> = StreamServerOptions<T>["accept"];

/** Serves one request of a manager for a volume of this node. Never rejects. */
export async function serveVolume(
  connection: Connection,
  options: VolumeServerOptions,
): Promise<void> {
  const { protocol, clock } = options;
  const serve = <T extends StreamTable>(calls: T, accept: Accept<T>) =>
    serveStream(connection, { calls, format: VOLUME_RESPONSE_FORMAT }, { clock, accept });
  if (protocol === "volumes") await serve(ENGINE_CALLS, acceptEngineCall(options));
  else if (protocol === "volumeFiles") await serve(FILE_CALLS, acceptFileCall(options));
  else if (protocol === "volumeCopies") await serve(COPY_CALLS, acceptCopyCall(options));
  else await serve(POINT_CALLS, acceptPointCall(options));
}

function acceptEngineCall({ open, logger }: VolumeServerOptions): Accept<typeof ENGINE_CALLS> {
  return async ({ type, name }, signal) => {
    if (type !== "inspect") logger.info("volume access", { action: type, volume: name });
    return engineHandlers(await open(signal));
  };
}

function acceptFileCall({ open, logger }: VolumeServerOptions): Accept<typeof FILE_CALLS> {
  return async (request, signal) => {
    if ("name" in request) {
      logger.info("volume access", { action: request.type, volume: request.name });
    }
    return fileHandlers((await open(signal)).files);
  };
}

/** The copy calls that are logged. Standby copies make the others too frequently. */
const LOGGED_COPY_CALLS = new Set<keyof typeof COPY_CALLS>([
  "unpack",
  "setAside",
  "remove",
  "copyHere",
]);

function acceptCopyCall({ open, logger }: VolumeServerOptions): Accept<typeof COPY_CALLS> {
  return async (request, signal) => {
    if (LOGGED_COPY_CALLS.has(request.type)) {
      logger.info("volume access", { action: request.type, request });
    }
    return copyHandlers((await open(signal)).copies);
  };
}

function acceptPointCall({ open, logger }: VolumeServerOptions): Accept<typeof POINT_CALLS> {
  return async (request, signal) => {
    if (request.type === "read") logger.info("volume access", { action: "read-point", request });
    if (["sendStore", "receiveStore", "packHeld"].includes(request.type)) {
      logger.info("volume access", { action: request.type, request });
    }
    return pointHandlers((await open(signal)).points);
  };
}
