/** The swarm's record of its backups. */
export interface BackupWrites {
  /** Notes that a backup has just been written whole. Only its writer knows that. Only for administrators. */
  recordBackup(request: { readonly hasVolumes: boolean }): Promise<void>;
}
