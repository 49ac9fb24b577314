import type { LastBackup } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { isBackupLate } from "../rules/backups.ts";
import { exactTimeText } from "../rules/exact-time.ts";
import { durationText } from "../rules/format.ts";
import { type ExplainContext, info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

const ADVICE = [
  "Check the job that makes the backups, or make one now: `swarm-node backup FILE --all --key-file KEY_FILE`.",
  "To expect none: `swarm-node update --expect-backup 0`.",
];

/** The swarm's last backup. Empty if none was made, and none is expected. */
export function backupFindings({ view, nowMs }: ExplainContext): Finding[] {
  const cluster = clusterOf(view);
  if (cluster === undefined) return [];
  const { lastBackup: last, spec } = cluster;
  const expected =
    spec.expectBackupMs === undefined
      ? ""
      : ` One is expected every ${durationText(spec.expectBackupMs)}.`;
  if (last === undefined) {
    return expected === ""
      ? []
      : [
          problem("backup", `The swarm has no record of a complete backup.${expected}`, {
            advice: ADVICE,
          }),
        ];
  }
  const text = `The swarm's last complete backup is from ${exactTimeText(last.atMs)}.${expected}`;
  const parts = { details: [contentText(last)], atMs: last.atMs };
  return [
    isBackupLate(cluster, nowMs)
      ? problem("backup", `The backup is late. ${text}`, { ...parts, advice: ADVICE })
      : info("backup", text, parts),
  ];
}

function contentText({ atMs, withVolumesAtMs }: LastBackup): string {
  if (withVolumesAtMs === atMs) return "it has the volumes";
  if (withVolumesAtMs === undefined) return "it has no volumes";
  return `it has no volumes; the last one with volumes is from ${exactTimeText(withVolumesAtMs)}`;
}
