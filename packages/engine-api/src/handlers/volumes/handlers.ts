import { setTimeout as delay } from "node:timers/promises";
import type { PinnedVolumeJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { ControlApi } from "@waggle/swarm-manager";
import type { Labels } from "@waggle/swarm-state";
import {
  chooseCopyMethod,
  dataSourceOf,
  hostnameOf,
  isVolumeName,
  pathOfPin,
  stagingVolumeName,
  storeIdOf,
  validateArchiveStream,
} from "@waggle/swarm-state/internal";
import { requireAccess, requireOwnVolume } from "../../access/access.ts";
import { requireControl } from "../../control/control.ts";
import { EngineApiError, toApiError, withContext } from "../../errors.ts";
import { limitIdleUpload, streamBody } from "../../http/body.ts";
import { empty, type Exchange, json, type JsonReply } from "../../http/exchange.ts";
import { strictBooleanParameter } from "../../http/query.ts";
import { abortSignalOnClose } from "../../http/stream-writer.ts";
import { escapeControls } from "../../json/escape-controls.ts";
import { RESTORE_IDLE_MS_MAX, VOLUME_RESTORE_IDLE_MS_MAX } from "../../limits.ts";
import { findId } from "../../lookups/objects.ts";
import type { Router } from "../../server/router.ts";
import { exportTogether, exportVolume } from "./export.ts";
import { requireNamedVolume, newId, openNodeVolumes } from "./nodes.ts";
import { writeHistory, writeVolumes } from "./responses.ts";
import { engineWarning } from "./through-engine.ts";

/** How long the response to a move waits for the nodes to report their copy method. */
const VOLUME_COPY_METHOD_WAIT_MS = 5_000;

/** Pinned volumes. Not part of Docker's API: `/volumes` has those of the node's own Engine. */
export function addVolumeHandlers(router: Router): void {
  router.serve(endpoints.listVolumes, "read", async ({ ports, query }) => {
    const control = requireControl(ports);
    const all = strictBooleanParameter(query, "all");
    const withSizes = strictBooleanParameter(query, "size");
    const stack = query.get("stack") ?? undefined;
    return json(await writeVolumes(control, await control.listVolumes({ all, withSizes, stack })));
  });
  router.serve(endpoints.removeVolume, "deploy", async (exchange) => {
    const control = requireControl(exchange.ports);
    const node = exchange.query.get("node");
    // An empty variable in a script must not delete all copies.
    if (node === "") throw new EngineApiError(400, "the node's name is empty. Nothing changed");
    const nodeId = node === null ? undefined : await findId(control, "node", node);
    await control.removeVolume({ name: nameOf(exchange), nodeId });
    return empty();
  });
  router.serve(endpoints.inspectVolume, "read", async (exchange) =>
    json(await readVolumeJson(exchange)),
  );
  router.serve(endpoints.exportVolume, "admin", (exchange) =>
    exportVolume(exchange, nameOf(exchange)),
  );
  router.serve(endpoints.exportVolumes, "admin", exportTogether);
  router.serve(endpoints.importVolume, "deploy", (exchange) =>
    importVolume(exchange, { isRestore: false }),
  );
  router.serve(endpoints.moveVolume, "admin", async (exchange) => {
    const { ports, query } = exchange;
    const control = requireControl(ports);
    const moving = await control.moveVolume({
      name: nameOf(exchange),
      nodeId: await findId(control, "node", query.get("node") ?? ""),
      replace: strictBooleanParameter(query, "replace"),
      withoutCopy: strictBooleanParameter(query, "noCopy"),
      alone: strictBooleanParameter(query, "alone") || undefined,
    });
    const volume = await readVolumeJson(exchange);
    const source = dataSourceOf(moving);
    const nodeIds = source && moving.move ? [source.nodeId, moving.move.toNodeId] : [];
    const warnings = await Promise.all(nodeIds.map((id) => fetchCopyWarnings(exchange, id)));
    return json({ ...volume, Warnings: warnings.flat() });
  });
  addRecoveryHandlers(router);
  router.serve(endpoints.releaseVolume, "admin", async (exchange) => {
    await requireControl(exchange.ports).releaseVolume({ name: nameOf(exchange) });
    return empty();
  });
}

/** Registers the handlers for failover, history and restore. */
function addRecoveryHandlers(router: Router): void {
  router.serve(endpoints.failoverVolume, "admin", async (exchange) => {
    const { ports, query } = exchange;
    const store = query.get("store");
    await requireControl(ports).failoverVolume({
      name: requireNamedVolume(nameOf(exchange)),
      storeId: store === null ? undefined : (storeIdOf(store) ?? store),
      allowDamage: strictBooleanParameter(query, "allowDamage") || undefined,
      alone: strictBooleanParameter(query, "alone") || undefined,
    });
    return json(await readVolumeJson(exchange));
  });
  router.serve(endpoints.getVolumeHistory, "read", async (exchange) => {
    const control = requireControl(exchange.ports);
    const history = await control.getVolumeHistory(requireNamedVolume(nameOf(exchange)));
    return json(await writeHistory(control, history, exchange.ports.now()));
  });
  router.serve(endpoints.restoreVolume, "deploy", async (exchange) => {
    const { ports, query } = exchange;
    const control = requireControl(ports);
    const node = query.get("node");
    const { name } = await control.restoreVolume({
      name: nameOf(exchange),
      point: query.get("point") ?? "",
      into: query.get("into") ?? undefined,
      nodeId: node === null ? undefined : await findId(control, "node", node),
      only: strictBooleanParameter(query, "only"),
      alone: strictBooleanParameter(query, "alone") || undefined,
      members: query.get("members")?.split(",").filter(Boolean).map(toMemberPoint),
    });
    return json(await readVolumeJson(exchange, name));
  });
  router.serve(endpoints.restoreVolumeArchive, "admin", (exchange) =>
    importVolume(exchange, { isRestore: true }),
  );
}

/** Reads `VOLUME:POINT`. */
function toMemberPoint(text: string): { name: string; point: string } {
  const [name = "", ...rest] = text.split(":");
  return { name, point: rest.join(":") };
}

function nameOf({ params }: Exchange): string {
  const { name = "" } = params;
  if (isVolumeName(name) || pathOfPin(name) !== undefined) return name;
  throw new EngineApiError(400, "a volume's name has 2 to 255 letters, digits and signs _.-");
}

async function readVolumeJson(
  exchange: Exchange,
  name = nameOf(exchange),
): Promise<PinnedVolumeJson> {
  const control = requireControl(exchange.ports);
  const [volume] = await writeVolumes(control, [await control.getVolume(name)]);
  if (volume === undefined) throw new EngineApiError(404, `volume ${name} not found`);
  return volume;
}

/**
 * Returns warnings about a node's copy method. Never rejects: the move has started, and reports its
 * own errors.
 */
async function fetchCopyWarnings(exchange: Exchange, nodeId: string): Promise<string[]> {
  const queryNode = async (): Promise<string[]> => {
    const { node, access } = await openNodeVolumes(exchange, nodeId);
    const copyMethod = await chooseCopyMethod(access);
    return copyMethod.name === "engine" ? [engineWarning(node, copyMethod.reason)] : [];
  };
  const unknown = [`Node ${nodeId} has not said whether it keeps extended attributes and ACLs.`];
  const late = delay(VOLUME_COPY_METHOD_WAIT_MS, unknown, {
    signal: abortSignalOnClose(exchange.response),
  });
  return Promise.race([queryNode(), late]).catch(() => unknown);
}

/**
 * Imports an archive through a staging volume, so that a failed upload stops no task and replaces
 * nothing.
 */
async function importVolume(
  exchange: Exchange,
  { isRestore }: { readonly isRestore: boolean },
): Promise<JsonReply<PinnedVolumeJson>> {
  const { ports, request, query, caller } = exchange;
  const control = requireControl(ports);
  const name = requireNamedVolume(nameOf(exchange));
  const replace = strictBooleanParameter(query, "replace");
  const alone = strictBooleanParameter(query, "alone") || undefined;
  if (replace) requireAccess(caller, "admin", "replace a volume");
  requireOwnVolume(caller, name);
  const nodeId = await resolveTargetNode(control, name, query.get("node") ?? "");
  const { node, access } = await openNodeVolumes(exchange, nodeId);
  const existing = await access.inspect(name);
  if (existing !== undefined && !replace && !isRestore) {
    throw new EngineApiError(
      409,
      `the node has a volume ${name} already. Nothing changed. Add --replace to delete its data.`,
    );
  }
  const uploadId = newId();
  const labels = (await readVolumeLabels(exchange, name)) ?? existing?.labels ?? {};
  const options = { moveId: uploadId, attempt: 0, labels };
  const copyMethod = await chooseCopyMethod(access);
  if (isRestore && copyMethod.name !== "changes") {
    throw new EngineApiError(
      409,
      `node ${hostnameOf(node)} cannot set the current data aside, because ${copyMethod.reason}. Nothing changed.`,
    );
  }
  const warnings = copyMethod.name === "engine" ? [engineWarning(node, copyMethod.reason)] : [];
  limitIdleUpload(request, isRestore ? VOLUME_RESTORE_IDLE_MS_MAX : RESTORE_IDLE_MS_MAX);
  await streamBody(request, async (archive) => {
    if (copyMethod.name !== "engine") {
      warnings.push(...(await copyMethod.files.stage(name, archive, options)));
    } else {
      await access.write(stagingVolumeName(uploadId), validateArchiveStream(archive), {
        ...options,
        replaces: false,
      });
    }
  }).catch((cause: unknown) => {
    throw withContext("the upload failed, so nothing changed", cause);
  });
  try {
    if (isRestore) await control.restoreVolume({ name, nodeId, uploadId, alone });
    else await control.moveVolume({ name, nodeId, replace, uploadId, alone });
  } catch (error) {
    // Status 500 leaves the outcome unknown. The move may have begun, and then needs the staging
    // volume.
    if (toApiError(error).status !== 500) {
      await access.discard(stagingVolumeName(uploadId), uploadId).catch(() => undefined);
    }
    throw error;
  }
  return json({
    ...(await readVolumeJson(exchange)),
    Warnings: warnings.map((text) => escapeControls(text)),
  });
}

/**
 * The labels that the volume has on its node, or else those that its services give it. `undefined`
 * if neither is known.
 */
async function readVolumeLabels(exchange: Exchange, name: string): Promise<Labels | undefined> {
  const views = await requireControl(exchange.ports).listVolumes({ names: [name] });
  const found = views.find(({ volume }) => volume.name === name);
  if (found === undefined) return undefined;
  const facts = await openNodeVolumes(exchange, found.volume.nodeId)
    .then(({ access }) => access.inspect(name))
    .catch(() => undefined);
  return facts?.labels ?? found.labels;
}

async function resolveTargetNode(control: ControlApi, name: string, node: string): Promise<string> {
  if (node !== "") return findId(control, "node", node);
  const found = (await control.listVolumes({ names: [name] })).find(
    ({ volume }) => volume.name === name,
  );
  if (found !== undefined && found.volume.nodeId !== "") return found.volume.nodeId;
  throw new EngineApiError(
    400,
    `volume ${name} has no node yet. Nothing changed. Choose one with --node.`,
  );
}
