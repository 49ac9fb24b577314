import type { CheckedBackupJson, OffsiteJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { OffsiteView } from "@waggle/swarm-manager";
import type { CheckedBackup, OffsiteSettings } from "@waggle/swarm-state";
import { requireControl } from "../control/control.ts";
import { EngineApiError } from "../errors.ts";
import { readJson } from "../http/body.ts";
import { empty, json } from "../http/exchange.ts";
import { strictBooleanParameter } from "../http/query.ts";
import { escapeControls } from "../json/escape-controls.ts";
import { field, record } from "../json/record.ts";
import { toOptionalTime, toTime } from "../json/times.ts";
import { count, text, texts, withDefault, zeroAsAbsent } from "../json/values.ts";
import { EXPORT_PAUSE_MS_MAX } from "../limits.ts";
import type { Router } from "../server/router.ts";

const offsiteRequest = record("OffsiteRequest", {
  fields: {
    url: field("URL", text),
    endpoint: field("Endpoint", text),
    region: field("Region", withDefault(text, "us-east-1")),
    caCertificate: field("CACertificate", zeroAsAbsent(text)),
    accessKeyId: field("AccessKeyID", text),
    secretAccessKey: field("SecretAccessKey", text),
    key: field("Key", text),
    cron: field("Schedule", text),
    timeZone: field("TimeZone", withDefault(text, "UTC")),
    keep: field("Keep", count),
    exclude: field("Exclude", texts),
    asIs: field("AsIs", texts),
    maxPauseMs: field("MaxPauseMs", zeroAsAbsent(count)),
  },
  isStrict: true,
});

/** The backups that the leader makes in a bucket. Not part of Docker's API. */
export function addOffsiteHandlers(router: Router): void {
  router.serve(endpoints.inspectOffsite, "read", async ({ ports }) =>
    json(writeOffsite(await requireControl(ports).getOffsite())),
  );
  router.serve(endpoints.setOffsite, "admin", async ({ ports, request }) => {
    const settings = readSettings(await readJson(request));
    const { isKeyChanged } = await requireControl(ports).setOffsite({ settings });
    return json({ KeyChanged: isKeyChanged });
  });
  router.serve(endpoints.updateOffsite, "admin", async ({ ports, request }) => {
    const settings = readSettings(await readJson(request));
    const { isKeyChanged } = await requireControl(ports).updateOffsite({ settings });
    return json({ KeyChanged: isKeyChanged });
  });
  router.serve(endpoints.confirmOffsite, "admin", async ({ ports, query }) => {
    await requireControl(ports).confirmOffsite({ name: query.get("name") ?? "" });
    return empty();
  });
  router.serve(endpoints.runOffsite, "admin", async ({ ports, query }) => {
    await requireControl(ports).runOffsite({ resume: strictBooleanParameter(query, "resume") });
    return empty();
  });
  router.serve(endpoints.removeOffsite, "admin", async ({ ports }) => {
    const control = requireControl(ports);
    await control.removeOffsite({ clusterId: (await control.getCluster()).id });
    return empty();
  });
}

function readSettings(body: unknown): OffsiteSettings {
  const wanted = offsiteRequest.read(body, "");
  const { url, endpoint, region, caCertificate, accessKeyId, secretAccessKey, ...rest } = wanted;
  if ((rest.maxPauseMs ?? 0) > EXPORT_PAUSE_MS_MAX) {
    throw new EngineApiError(400, `the longest pause must be from 1 to ${EXPORT_PAUSE_MS_MAX} ms`);
  }
  const folder = { url: url.replace(/\/$/, ""), endpoint: endpoint.replace(/\/$/, "") };
  const bucket = { ...folder, region, caCertificate, accessKeyId, secretAccessKey };
  return { ...rest, bucket };
}

function writeOffsite(view: OffsiteView | undefined): OffsiteJson {
  if (view === undefined) return { Configured: false, Backups: [] };
  const { backups, nextAtMs, problem, details } = view;
  const writeBackups = (all: readonly CheckedBackup[]): CheckedBackupJson[] =>
    all.toReversed().map((backup) => writeBackup(backup, details?.keptFor?.[backup.name]));
  return {
    Configured: true,
    Backups: writeBackups(backups),
    NextTime: toOptionalTime(nextAtMs),
    Problem: problem,
    Settings: details && {
      URL: details.url,
      Endpoint: details.endpoint,
      Region: details.region,
      CACertificate: details.caCertificate,
      Schedule: details.cron,
      TimeZone: details.timeZone,
      Keep: details.keep,
      Exclude: details.exclude,
      AsIs: details.asIs,
      MaxPauseMs: details.maxPauseMs,
    },
    Progress: details?.progress && escapeControls(details.progress),
    Failure: details?.failure && escapeControls(details.failure),
    Omissions: details?.omissions.map(escapeControls),
    KeyFingerprint: details?.keyFingerprint,
    Unchecked: details?.unchecked && writeBackups(details.unchecked),
    LostAttempts: details?.lostAttempts,
    Warnings: details?.warnings?.map(escapeControls),
  };
}

function writeBackup(backup: CheckedBackup, keptFor: readonly string[] = []): CheckedBackupJson {
  const { name, atMs, bytes, isPartial, contents, shrinks } = backup;
  return {
    Name: name,
    Time: toTime(atMs),
    Bytes: bytes,
    Partial: isPartial,
    KeyFingerprint: contents?.keyFingerprint,
    Volumes: contents?.volumes.map((volume) => ({
      Name: volume.name,
      Bytes: volume.bytes,
      CopyTime: toOptionalTime(volume.copiedAtMs),
    })),
    UnlistedVolumes: contents?.unlisted,
    KeptFor: keptFor.length === 0 ? undefined : keptFor.map(escapeControls),
    Shrunk: shrinks && true,
  };
}
