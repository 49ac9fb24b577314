import type { RestoreJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { requireControl } from "../control/control.ts";
import { EngineApiError, unimplemented } from "../errors.ts";
import { limitIdleUpload, readJson } from "../http/body.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { empty, json } from "../http/exchange.ts";
import { strictBooleanParameter } from "../http/query.ts";
import { createStreamWriter } from "../http/stream-writer.ts";
import { field } from "../json/record.ts";
import { toTime } from "../json/times.ts";
import { text, wrapped } from "../json/values.ts";
import { escapeControls } from "../json/escape-controls.ts";
import { RESTORE_IDLE_MS_MAX } from "../limits.ts";
import { AVAILABILITIES } from "../objects/node.ts";
import type { Router } from "../server/router.ts";

const backupRequest = wrapped("BackupRequest", field("Key", text));

/** Backup and restore. Not part of Docker's API. */
export function addBackupHandlers(router: Router): void {
  router.serve(endpoints.createBackup, "admin", backup);
  router.serve(endpoints.recordBackup, "admin", async ({ ports, query }) => {
    await requireControl(ports).recordBackup({
      hasVolumes: strictBooleanParameter(query, "withVolumes"),
    });
    return empty();
  });
  router.serve(endpoints.restoreSwarm, "admin", restore);
}

async function backup({
  ports,
  request,
  response,
  query,
}: ExchangeFor<"createBackup">): Promise<ReplyFor<"createBackup">> {
  const key = backupRequest.read(await readJson(request), "");
  requireControl(ports);
  if (ports.swarm.backup === undefined) throw unimplemented("this node cannot make backups");
  const withLayers = strictBooleanParameter(query, "withLayers");
  const chunks = await ports.swarm.backup(key, { withLayers });
  response.setHeader("Content-Type", "application/octet-stream");
  const writer = createStreamWriter(response);
  for await (const chunk of chunks) {
    await writer.write(chunk);
    if (response.destroyed) break;
  }
  response.end();
  return { type: "handled" };
}

/** Restores the backup in the request body. The key is in a header, because URLs end up in logs. */
async function restore({
  ports,
  request,
  query,
}: ExchangeFor<"restoreSwarm">): Promise<ReplyFor<"restoreSwarm">> {
  if (ports.swarm.restore === undefined) throw unimplemented("this node cannot restore backups");
  const wanted = query.get("availability") ?? "";
  const availability = AVAILABILITIES.find((known) => known === wanted);
  if (availability === undefined && wanted !== "") {
    throw new EngineApiError(400, `availability must be one of ${AVAILABILITIES.join(", ")}`);
  }
  limitIdleUpload(request, RESTORE_IDLE_MS_MAX);
  const restored = await ports.swarm.restore({
    file: request.iterator({ destroyOnReturn: false }),
    key: String(request.headers["x-backup-key"] ?? ""),
    listenAddress: query.get("listenAddr") ?? "",
    advertiseAddress: query.get("advertiseAddr") ?? "",
    availability,
    withoutNodes: strictBooleanParameter(query, "withoutNodes"),
    awaitVolumes: strictBooleanParameter(query, "awaitVolumes"),
    dryRun: strictBooleanParameter(query, "dryRun"),
  });
  const { artifacts } = restored;
  return json({
    NodeID: restored.nodeId,
    Addr: restored.address,
    CreatedAt: toTime(restored.createdAtMs),
    RemovedManagers: restored.removedManagers.map(escapeControls),
    Workers: restored.workers,
    Services: restored.services,
    Secrets: restored.secrets,
    Artifacts: artifacts && { Named: artifacts.named, Saved: artifacts.saved },
    Autolock: restored.autolock,
  } satisfies RestoreJson);
}
