/** The swarm's record of its backups. */
export interface BackupWrites {
  /**
   * Records that a backup has just completed. Only its writer knows that. Only for administrators.
   */
  recordBackup(request: { readonly hasVolumes: boolean }): Promise<void>;
}
