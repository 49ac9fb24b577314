import { flag, record } from "@waggle/swarm-state/schema";
import type { WriteMethods } from "../../control/method.ts";
import { requireCluster } from "../../control/methods/cluster.ts";
import { withBackup } from "../../rules/backups.ts";
import { isRestricted, permissionDenied } from "../../rules/ownership.ts";
import type { BackupWrites } from "./api.ts";

export const backupWrites: WriteMethods<BackupWrites> = {
  recordBackup: {
    request: record({ hasVolumes: flag }),
    run: async ({ store, caller }, { hasVolumes }) => {
      if (isRestricted(caller)) throw permissionDenied(caller, "record a backup");
      await store.update((tx) => tx.update(withBackup(requireCluster(tx), tx.nowMs, hasVolumes)));
    },
  },
};
