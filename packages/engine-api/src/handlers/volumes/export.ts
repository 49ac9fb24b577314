import { setTimeout as delay } from "node:timers/promises";
import type { ExportNoteJson } from "@waggle/client";
import { hostnameOf, type Node, type Volume, type VolumeAccess } from "@waggle/swarm-state";
import { requireControl } from "../../control/control.ts";
import { EngineApiError, messageOf } from "../../errors.ts";
import type { Exchange, Reply } from "../../http/exchange.ts";
import { strictBooleanParameter } from "../../http/query.ts";
import { createStreamWriter } from "../../http/stream-writer.ts";
import { toTime } from "../../json/times.ts";
import { visibleText } from "../../json/visible-text.ts";
import { EXPORT_CLEANUP_WAIT_MS, EXPORT_PAUSE_MS, EXPORT_PAUSE_MS_MAX } from "../../limits.ts";
import { encodeFrame } from "../../logs/encode-lines.ts";
import { Snapshot } from "./snapshot.ts";
import { copyable, importable, open, throughEngine, type Way, wayOf } from "./ways.ts";

/** One volume as a tar archive, with its files as they are. */
export async function exportVolume(exchange: Exchange, name: string): Promise<Reply> {
  const { response } = exchange;
  const { nodeId } = await exportable(exchange, name);
  const { node, access } = await open(exchange, nodeId);
  const { files, warning } = await wayOut(node, access, (await access.inspect(name))?.isLocal);
  if (warning !== undefined) response.setHeader("Waggle-Warning", encodeURIComponent(warning));
  // `sendError` replaces it. After the first write, an error can only close the connection.
  response.setHeader("Content-Type", "application/x-tar");
  const writer = createStreamWriter(response);
  for await (const data of files?.pack(name) ?? importable(access.read(name)))
    await writer.write(data);
  response.end();
  return { type: "handled" };
}

/**
 * Volumes of one node from one instant, as Docker's multiplexed stream: the archives are its standard output, and each
 * frame of standard error is an {@link ExportNoteJson}. So progress and a late error reach the client too.
 */
export async function exportTogether(exchange: Exchange): Promise<Reply> {
  const { query, response } = exchange;
  const names = [...new Set((query.get("names") ?? "").split(","))];
  const volumes = await Promise.all(names.map((name) => exportable(exchange, name)));
  if (new Set(volumes.map(({ nodeId }) => nodeId)).size > 1)
    throw new EngineApiError(409, `volumes ${names.join(", ")} are not on one node`);
  const writer = createStreamWriter(response);
  const frameOf = (note: ExportNoteJson) =>
    encodeFrame("stderr", Buffer.from(JSON.stringify(note)));
  const snapshot = new Snapshot(exchange, (text) => {
    if (!response.writableEnded) response.write(frameOf({ Progress: visibleText(text) }));
  });
  response.setHeader("Content-Type", "application/vnd.docker.multiplexed-stream");
  try {
    for await (const part of partsOf(exchange, volumes, snapshot)) {
      await writer.write(part instanceof Uint8Array ? encodeFrame("stdout", part) : frameOf(part));
      if (response.destroyed) break;
    }
  } catch (error) {
    if (!response.headersSent) throw error;
    await writer.write(encodeFrame("systemError", Buffer.from(visibleText(messageOf(error)))));
  } finally {
    // The next export may need the room, but the client must not run into its deadline.
    await Promise.race([snapshot.remove(), delay(EXPORT_CLEANUP_WAIT_MS, 0, { ref: false })]);
  }
  response.end();
  return { type: "handled" };
}

async function* partsOf(
  exchange: Exchange,
  volumes: readonly Volume[],
  snapshot: Snapshot,
): AsyncGenerator<ExportNoteJson | Uint8Array, void> {
  const { query, ports } = exchange;
  const maxPauseMs = maxPauseOf(query, volumes);
  const isAsIs = strictBooleanParameter(query, "asIs");
  const { name: first = "", nodeId = "" } = volumes[0] ?? {};
  if (strictBooleanParameter(query, "orStandby") && volumes.length === 1) {
    const control = requireControl(ports);
    const { copy } = (await control.getVolume(first)).standby ?? {};
    const [home] = await control.listNodes({ idPrefixes: [nodeId] });
    if (copy !== undefined && (home?.node.status.state ?? "down") === "down") {
      const warning = `The node of ${first} is down or removed. This is its standby copy of ${toTime(copy.atMs)}.`;
      yield* snapshot.read(copy, [first], warning);
      return;
    }
  }
  const { node, access } = await open(exchange, nodeId);
  const names: string[] = [];
  let [isLocal, isUsed] = [true, false];
  for (const { name, isCreated } of volumes) {
    const facts = await access.inspect(name);
    if (facts === undefined && !isCreated) continue;
    if (facts === undefined)
      throw new EngineApiError(404, `volume ${name} has vanished from node ${hostnameOf(node)}`);
    names.push(name);
    isLocal &&= facts.isLocal;
    isUsed ||= facts.users.length > 0;
  }
  const { files, warning } = await wayOut(node, access, isLocal);
  const { copies } = access;
  if (isUsed && !isAsIs && files !== undefined && copies !== undefined) {
    yield* snapshot.read(await snapshot.take({ node, copies }, { names, maxPauseMs }), names);
    return;
  }
  for (const name of names) {
    yield { Name: name, Consistent: !isUsed, Warning: warning };
    yield* files?.pack(name) ?? importable(access.read(name));
  }
  for (const name of isUsed || isAsIs ? [] : names)
    if ((await access.inspect(name))?.users.length !== 0)
      throw new EngineApiError(409, `a container has started with volume ${name}. Try again.`);
}

function maxPauseOf(query: URLSearchParams, volumes: readonly Volume[]): number {
  const labelled = volumes.find(({ standby }) => standby?.settings)?.standby?.settings?.maxPauseMs;
  const ms = Number(query.get("maxPauseMs") ?? labelled ?? EXPORT_PAUSE_MS);
  if (ms >= 1 && ms <= EXPORT_PAUSE_MS_MAX) return Math.floor(ms);
  throw new EngineApiError(400, `the longest pause must be from 1 to ${EXPORT_PAUSE_MS_MAX} ms`);
}

async function exportable({ ports }: Exchange, name: string): Promise<Volume> {
  const { volume } = await requireControl(ports).getVolume(copyable(name));
  if (volume.nodeId !== "" && volume.move?.toNodeId !== volume.nodeId) return volume;
  throw new EngineApiError(409, `volume ${name} was released, or is being imported`);
}

function wayOut(node: Node, access: VolumeAccess, isLocal = true): Way | Promise<Way> {
  return isLocal ? wayOf(node, access) : throughEngine(node, "a driver or a mount has the data");
}
