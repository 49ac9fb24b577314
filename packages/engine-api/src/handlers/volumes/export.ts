// The manager's `VolumeExport` directs an export. These handlers read the request, and write the
// archives.
import { setTimeout as delay } from "node:timers/promises";
import type { ExportNoteJson } from "@waggle/client";
import type { ExportedVolume, VolumeExport } from "@waggle/swarm-manager/internal";
import { requireControl } from "../../control/control.ts";
import { EngineApiError, messageOf } from "../../errors.ts";
import type { ExchangeFor } from "../../http/endpoint-handler.ts";
import type { Exchange, HandledReply } from "../../http/exchange.ts";
import { strictBooleanParameter } from "../../http/query.ts";
import { createStreamWriter } from "../../http/stream-writer.ts";
import { toTime } from "../../json/times.ts";
import { escapeControls } from "../../json/escape-controls.ts";
import { EXPORT_CLEANUP_MS_MAX, EXPORT_PAUSE_MS_MAX } from "../../limits.ts";
import { encodeFrame } from "../../logs/encode-lines.ts";
import { findId } from "../../lookups/objects.ts";
import { connectNodeVolumes, requireNamedVolume, newId, openNodeVolumes } from "./nodes.ts";
import { engineWarning, checkImportable } from "./through-engine.ts";

/** The shortest time between two notes about the progress of an export. */
const EXPORT_PROGRESS_MS = 1_000;
/** How long the end of an export waits until its temporary copy is deleted. */
const EXPORT_CLEANUP_WAIT_MS = 20_000;

/** Streams a volume's live files as a tar archive. */
export async function exportVolume(exchange: Exchange, name: string): Promise<HandledReply> {
  const { response } = exchange;
  const volumeExport = await beginExport(exchange, () => undefined);
  const volume = await volumeExport.readAsIs(requireNamedVolume(name)).catch((error: unknown) => {
    throw withStatus(error);
  });
  const warning = warningOf(volume);
  if (warning !== undefined) response.setHeader("Waggle-Warning", encodeURIComponent(warning));
  // An error before the first write replaces this header, see `sendError`. A later error can only
  // close the connection.
  response.setHeader("Content-Type", "application/x-tar");
  const writer = createStreamWriter(response);
  for await (const data of archiveOf(volume)) await writer.write(data);
  response.end();
  return { type: "handled" };
}

/**
 * Exports a consistent snapshot of volumes on one node as Docker's multiplexed stream: the archives
 * are its standard output, and each frame of standard error is an {@link ExportNoteJson}. So
 * progress and a late error reach the client too.
 */
export async function exportTogether(
  exchange: ExchangeFor<"exportVolumes">,
): Promise<HandledReply> {
  const { query, response } = exchange;
  const volumeExport = await beginExport(exchange, progressWriter(exchange));
  const node = query.get("node");
  const volumes = volumeExport.readTogether({
    point: query.get("point") ?? undefined,
    nodeId: node === null ? undefined : await findId(requireControl(exchange.ports), "node", node),
    names: [...new Set((query.get("names") ?? "").split(","))].map(requireNamedVolume),
    maxPauseMs: maxPauseOf(query),
    asIs: strictBooleanParameter(query, "asIs"),
    orStandby: strictBooleanParameter(query, "orStandby"),
    orFreshStandby: strictBooleanParameter(query, "orFreshStandby"),
  });
  const writer = createStreamWriter(response);
  response.setHeader("Content-Type", "application/vnd.docker.multiplexed-stream");
  try {
    for await (const frame of framesOf(volumes)) {
      await writer.write(frame);
      if (response.destroyed) break;
    }
  } catch (error) {
    if (!response.headersSent) throw withStatus(error);
    await writer.write(encodeFrame("systemError", Buffer.from(escapeControls(messageOf(error)))));
  } finally {
    // Wait for the cleanup, because the next export may need the disk space. Limit the wait, so
    // that the client does not time out.
    await Promise.race([volumeExport.cleanUp(), delay(EXPORT_CLEANUP_WAIT_MS, 0, { ref: false })]);
  }
  response.end();
  return { type: "handled" };
}

async function beginExport(
  exchange: Exchange,
  progress: (text: string) => void,
): Promise<VolumeExport> {
  const { ports } = exchange;
  const control = requireControl(ports);
  // Only a manager gets this far, and a worker must not load the code of managers.
  // eslint-disable-next-line no-restricted-syntax -- decision 37 allows this one import of a value
  const manager = await import("@waggle/swarm-manager/internal");
  return new manager.VolumeExport({
    control,
    open: (nodeId) => openNodeVolumes(exchange, nodeId),
    openForCleanup: (node) =>
      connectNodeVolumes(ports, node, AbortSignal.timeout(EXPORT_CLEANUP_MS_MAX)),
    newId,
    now: () => ports.now(),
    progress,
  });
}

async function* framesOf(volumes: AsyncIterable<ExportedVolume>): AsyncGenerator<Uint8Array> {
  for await (const volume of volumes) {
    const { name, isConsistent, copiedAtMs } = volume;
    const copiedAt = copiedAtMs === undefined ? undefined : toTime(copiedAtMs);
    yield noteFrame({
      Name: name,
      Consistent: isConsistent,
      Warning: warningOf(volume),
      CopiedAt: copiedAt,
    });
    for await (const data of archiveOf(volume)) yield encodeFrame("stdout", data);
  }
}

function noteFrame(note: ExportNoteJson): Uint8Array {
  return encodeFrame("stderr", Buffer.from(JSON.stringify(note)));
}

/** Returns a function that writes a note about the progress, unless it has just written one. */
function progressWriter({ ports, response }: Exchange): (text: string) => void {
  let writtenAtMs = -Infinity;
  return (text) => {
    const nowMs = ports.now();
    // The clock can jump back.
    const isTooSoon = Math.abs(nowMs - writtenAtMs) < EXPORT_PROGRESS_MS;
    if (isTooSoon || response.writableEnded) return;
    writtenAtMs = nowMs;
    response.write(noteFrame({ Progress: escapeControls(text) }));
  };
}

function archiveOf({ archive, engineReason }: ExportedVolume): AsyncIterable<Uint8Array> {
  return engineReason === undefined ? archive : checkImportable(archive);
}

function warningOf(volume: ExportedVolume): string | undefined {
  const { name, node, engineReason, standbyAtMs, pointAtMs } = volume;
  if (pointAtMs !== undefined) return `These are the data of ${name} from ${toTime(pointAtMs)}.`;
  if (standbyAtMs !== undefined) {
    return `The node of ${name} is down or removed. This is its standby copy of ${toTime(standbyAtMs)}.`;
  }
  return engineReason === undefined ? undefined : engineWarning(node, engineReason);
}

function maxPauseOf(query: URLSearchParams): number | undefined {
  if (!query.has("maxPauseMs")) return undefined;
  const ms = Number(query.get("maxPauseMs"));
  if (ms >= 1 && ms <= EXPORT_PAUSE_MS_MAX) return Math.floor(ms);
  throw new EngineApiError(400, `the longest pause must be from 1 to ${EXPORT_PAUSE_MS_MAX} ms`);
}

/** Gives the manager's `ExportError` its HTTP status. Other errors stay as they are. */
function withStatus(error: unknown): unknown {
  if (!(error instanceof Error) || error.name !== "ExportError") return error;
  const status = "code" in error && error.code === "not-found" ? 404 : 409;
  return new EngineApiError(status, error.message, { cause: error });
}
