// The output of `offsite status` and `offsite ls`.
import type { CheckedBackupJson, OffsiteJson, SavedVolumeJson } from "@waggle/client";
import type { ListedBackup } from "@waggle/node/internal/backups";
import { ago, renderLines, sizeText } from "../io/output.ts";
import { renderTable, type TableOptions } from "../io/table.ts";

export const NOT_SET = "The swarm makes no off-site backups.";

/** What a restored swarm says about the off-site backups of its original. */
export const PAUSED =
  "Off-site backups are paused, because this swarm was restored. If it replaces the original swarm, run `swarm-node offsite resume`.";

const SHOWN_VOLUMES_MAX = 10;

/** A row of `offsite ls`. Only the swarm knows why it keeps a backup. */
export type BackupRow = ListedBackup &
  Pick<CheckedBackupJson, "Volumes" | "UnlistedVolumes" | "KeyFingerprint" | "KeptFor" | "Shrunk">;

/** The backups that the swarm retains, newest first. */
export function rowsOf({ Backups, Unchecked = [] }: OffsiteJson): BackupRow[] {
  const toRow = ({ Partial: isPartial, ...backup }: CheckedBackupJson): BackupRow => ({
    ...backup,
    Status: isPartial ? "partial" : "complete",
  });
  const unchecked = Unchecked.map((each): BackupRow => ({ ...toRow(each), Status: "unchecked" }));
  const numberOf = ({ Name }: BackupRow): number => Number(/(\d+)\.backup$/.exec(Name)?.[1]);
  return [...Backups.map(toRow), ...unchecked].sort((a, b) => numberOf(b) - numberOf(a));
}

export function renderBackups(backups: readonly BackupRow[], options?: TableOptions): string {
  const rows = backups.map((backup) => {
    const { Name, Time, Bytes, Status, KeyFingerprint = "unknown", KeptFor = [] } = backup;
    const kept = KeptFor.length === 0 ? "" : `; kept: ${KeptFor.join("; ")}`;
    const status = backup.Hidden === undefined ? Status : `${Status} (${backup.Hidden})`;
    return [Name, ago(Time), sizeText(Bytes), status, KeyFingerprint, volumesText(backup) + kept];
  });
  return renderTable(["NAME", "MADE", "SIZE", "STATUS", "KEY", "VOLUMES"], rows, options);
}

export function renderStatus(status: OffsiteJson): string {
  if (!status.Configured) return `${NOT_SET} See \`swarm-node offsite set --help\`.\n`;
  const { Settings: settings, Problem: problem, Omissions: omissions = [] } = status;
  const { Warnings: warnings = [], LostAttempts: lostAttempts } = status;
  const rows = rowsOf(status);
  const last = rows.find(({ Status }) => Status !== "unchecked");
  const problems = {
    paused: PAUSED,
    failed: `the last attempt has failed: ${status.Failure ?? "ask an administrator why"}`,
    late: "the backup is late",
    partial: "the last backup is partial",
  };
  const lines = [
    settings && `Bucket:   ${settings.URL} at ${settings.Endpoint}`,
    settings && `Schedule: ${settings.Schedule} (${settings.TimeZone}), keeps ${settings.Keep}`,
    status.KeyFingerprint && `Key:      ${status.KeyFingerprint}`,
    `Last:     ${last ? `${last.Name} (${last.Status}, ${sizeText(last.Bytes)}, ${ago(last.Time)})` : "none"}`,
    last?.Volumes && `Volumes:  ${volumesText(last)}`,
    ...omissions.map((line) => `Lacks:    ${line}`),
    ...rows.flatMap(({ Name, KeptFor }) =>
      KeptFor === undefined ? [] : `Kept:     ${Name}: ${KeptFor.join("; ")}`,
    ),
    status.Progress === undefined
      ? status.NextTime && `Next:     ${status.NextTime.replace(/\.\d+/, "")}`
      : `Running:  ${status.Progress}`,
    lostAttempts && `Lost:     attempts cut off by a change of the leader: ${lostAttempts}`,
    ...warnings.map((line) => `Note:     ${line}`),
    problem && `Problem:  ${problems[problem]}`,
    shrinkLine(rows),
  ];
  return renderLines(lines.filter((line) => typeof line === "string"));
}

function shrinkLine(rows: readonly BackupRow[]): string | undefined {
  const names = rows.filter(({ Shrunk }) => Shrunk).map(({ Name }) => Name);
  if (names.length === 0) return undefined;
  return `Problem:  data has shrunk sharply. Restore it from a kept backup, or if that is intended, run \`swarm-node offsite confirm ${names.join(" ")}\`.`;
}

function volumesText({ Volumes: volumes, UnlistedVolumes: unlisted = 0 }: BackupRow): string {
  if (volumes === undefined) return "unknown";
  const shown = volumes.toSorted((a, b) => b.Bytes - a.Bytes).slice(0, SHOWN_VOLUMES_MAX);
  const others = volumes.length + unlisted - shown.length;
  return [...shown.map(volumeText), ...(others > 0 ? [`${others} more`] : [])].join(", ") || "none";
}

function volumeText({ Name, Bytes, CopyTime }: SavedVolumeJson): string {
  const source = CopyTime === undefined ? "" : `, standby copy of ${CopyTime.replace(/\.\d+/, "")}`;
  return `${Name} (${sizeText(Bytes)}${source})`;
}
