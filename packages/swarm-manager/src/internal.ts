/**
 * What only the other packages of Waggle need. This entry point promises nothing: any release may
 * change it.
 * @packageDocumentation
 */
export { isKeyOfNode } from "./authority/node-key.ts";
export { validateNewCluster } from "./control/validate/cluster.ts";
export { describeCertificate } from "./features/https/describe.ts";
export { type RevisionChange, revisionChanges } from "./features/stacks/revision-changes.ts";
export { otherManagers, recoverCluster } from "./recovery/recover-cluster.ts";
export { ownCertificateOf } from "./rules/routes/sites.ts";
export { createStandbyReader } from "./planner/failover/status.ts";
export { copyStatusOf } from "./rules/standby.ts";
export { VolumeExport } from "./features/volumes/export.ts";
export type { ExportedVolume } from "./features/volumes/export-context.ts";
export { isBackupLate } from "./rules/backups.ts";
export { awaitingConfirmation, offsiteOf, offsiteProblem } from "./rules/offsite.ts";
export { isStandbyImage } from "./features/volumes/standby/images.ts";
export { createPeerDirectory } from "./membership/peer-directory.ts";
export { restoreCluster } from "./recovery/restore-cluster.ts";
export { Sight } from "./features/users/view/sight.ts";
export { visibleView } from "./features/users/view/visible-view.ts";
