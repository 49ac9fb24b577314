import type { DataRow, NodeRow, Risks } from "@waggle/node/dashboard";

/** The newest state of some data that survives the loss of its node. */
export interface Survivor {
  readonly source: "standby copy" | "backup";
  readonly atMs: number;
}

/** Undefined if the loss of the node loses all of the data. */
export function survivorOf(row: DataRow, risks: Risks): Survivor | undefined {
  const { copy } = row.standby ?? {};
  const backupMs = backupTimeOf(row, risks);
  if (copy !== undefined && copy.isDamaged !== true && copy.atMs >= (backupMs ?? 0)) {
    return { source: "standby copy", atMs: copy.atMs };
  }
  return backupMs === undefined ? undefined : { source: "backup", atMs: backupMs };
}

/** The last backup that can contain the data. Backups have only pinned volumes. */
export function backupTimeOf(
  { kind, createdAtMs = Infinity }: DataRow,
  { lastBackup, offsite }: Risks,
): number | undefined {
  // A newer backup file may be on the lost machine, so a checked off-site backup counts first.
  const atMs = offsite?.checkedAtMs ?? lastBackup?.withVolumesAtMs;
  return kind === "volume" && atMs !== undefined && atMs >= createdAtMs ? atMs : undefined;
}

/** What the loss of this node means for the swarm's state. Undefined if the quorum survives. */
export function managerRiskOf(node: NodeRow, managers: readonly NodeRow[]): string | undefined {
  if (!node.isManager) return undefined;
  if (managers.length === 1) {
    return "It is the only manager. Without it, services, secrets and uploaded images survive only in a backup.";
  }
  const others = managers.filter(
    ({ id, state, problems }) =>
      id !== node.id && state === "ready" && !problems?.includes("manager"),
  );
  if (others.length > managers.length / 2) return undefined;
  return "Without it, the swarm has no quorum: no deployments, failovers or alerts.";
}
