// The list of features. docs/development/EXTENDING.md says how to add one.
import { type ReadMethods, type WriteMethods } from "../control/method.ts";
import type { LeaderReconciler } from "../loop/reconcilers.ts";
import type { AlertReads, AlertWrites } from "./alerts/api.ts";
import { alertReads, alertWrites } from "./alerts/methods.ts";
import type { AlertContext } from "./alerts/scanner.ts";
import { createAlertReconciler } from "./alerts/reconciler.ts";
import type { ArtifactWrites } from "./artifacts/api.ts";
import { artifactWrites } from "./artifacts/methods.ts";
import { createArtifactReconciler } from "./artifacts/reconciler.ts";
import type { BackupWrites } from "./backups/api.ts";
import { backupWrites } from "./backups/methods.ts";
import { createEncryptionReconciler } from "./encryption/reconciler.ts";
import type { CertificateReads, CertificateWrites } from "./https/api.ts";
import { certificateReads, certificateWrites } from "./https/methods.ts";
import { createHttpsReconciler } from "./https/reconciler.ts";
import type { IngressWrites } from "./ingress/api.ts";
import { ingressWrites } from "./ingress/methods.ts";
import { createIngressReconciler } from "./ingress/reconciler.ts";
import type { OffsiteUpdates, OffsiteReads, OffsiteWrites } from "./offsite/api.ts";
import { offsiteReads, offsiteWrites } from "./offsite/methods.ts";
import { createOffsiteReconciler } from "./offsite/reconciler.ts";
import { createSpaceWatch } from "./offsite/space-watch.ts";
import type { OneOffWrites } from "./one-offs/api.ts";
import { oneOffWrites } from "./one-offs/methods.ts";
import { createOneOffReconciler } from "./one-offs/reconciler.ts";
import type { RouteReads } from "./routes/api.ts";
import { routeReads } from "./routes/methods.ts";
import type { JobReads, JobWrites } from "./schedules/api.ts";
import { jobReads, jobWrites } from "./schedules/methods.ts";
import { createScheduleReconciler } from "./schedules/reconciler.ts";
import type { StackReads, StackWrites } from "./stacks/api.ts";
import { stackReads, stackWrites } from "./stacks/methods.ts";
import { createRecoveryReconciler } from "./stacks/recovery/reconciler.ts";
import { createStackReconciler } from "./stacks/reconciler.ts";
import type { StatusReads } from "./status/api.ts";
import { statusReads } from "./status/methods.ts";
import type { UserReads, UserWrites } from "./users/api.ts";
import { userReads, userWrites } from "./users/methods.ts";
import type { VariableReads, VariableWrites } from "./variables/api.ts";
import { variableReads, variableWrites } from "./variables/methods.ts";
import type {
  VolumeFailovers,
  VolumeHistories,
  VolumeReads,
  VolumeRemovals,
  VolumeRestores,
  VolumeWrites,
} from "./volumes/api.ts";
import { createVolumeLocationVerifier } from "./volumes/confirm-pins.ts";
import {
  volumeFailovers,
  volumeHistories,
  volumeReads,
  volumeRemovals,
  volumeRestores,
  volumeWrites,
} from "./volumes/methods.ts";
import { createVolumeReconciler } from "./volumes/reconciler.ts";
import { createVolumeCleaner } from "./volumes/cleaner.ts";
import { createStandbyImageLoader } from "./volumes/standby/images.ts";
import { createStandbyReconciler } from "./volumes/standby/reconciler.ts";
import { createCopyStoreMover } from "./volumes/standby/store-mover.ts";
import { createFailoverReconcilers } from "./volumes/failover/reconciler.ts";
import type { LeaseContext } from "./volumes/failover/exchange.ts";

/** The reads that the features add to the control API. */
export interface FeatureReads
  extends
    AlertReads,
    CertificateReads,
    JobReads,
    OffsiteReads,
    RouteReads,
    StackReads,
    StatusReads,
    UserReads,
    VariableReads,
    VolumeHistories,
    VolumeReads {}

/** The writes that the features add to the control API. */
export interface FeatureWrites
  extends
    AlertWrites,
    ArtifactWrites,
    BackupWrites,
    CertificateWrites,
    IngressWrites,
    JobWrites,
    OffsiteUpdates,
    OffsiteWrites,
    OneOffWrites,
    StackWrites,
    UserWrites,
    VariableWrites,
    VolumeFailovers,
    VolumeRemovals,
    VolumeRestores,
    VolumeWrites {}

const FEATURES = [
  { writes: artifactWrites, reconciler: createArtifactReconciler },
  { reads: stackReads, writes: stackWrites, reconciler: createStackReconciler },
  { reads: jobReads, writes: jobWrites, reconciler: createScheduleReconciler },
  { reads: volumeReads, writes: volumeWrites, reconciler: createVolumeReconciler },
  { writes: volumeRemovals },
  { writes: volumeFailovers, reconciler: createStandbyReconciler },
  { reconciler: createVolumeCleaner },
  { reconciler: createFailoverReconcilers },
  { reconciler: createRecoveryReconciler },
  { reconciler: createCopyStoreMover },
  { reconciler: createStandbyImageLoader },
  { reconciler: createVolumeLocationVerifier },
  { writes: backupWrites },
  { reads: offsiteReads, writes: offsiteWrites, reconciler: createOffsiteReconciler },
  { reconciler: createSpaceWatch },
  { reads: volumeHistories, writes: volumeRestores },
  { reads: routeReads },
  { reconciler: createEncryptionReconciler },
  { writes: ingressWrites, reconciler: createIngressReconciler },
  {
    reads: certificateReads,
    writes: certificateWrites,
    reconciler: createHttpsReconciler,
  },
  { reads: userReads, writes: userWrites },
  { reads: variableReads, writes: variableWrites },
  { writes: oneOffWrites, reconciler: createOneOffReconciler },
  { reads: alertReads, writes: alertWrites, reconciler: createAlertReconciler },
  { reads: statusReads },
];

/** The compiler checks that no method of the interfaces above is missing. */
export const FEATURE_READS: ReadMethods<FeatureReads> = mergeTables(
  FEATURES.map(({ reads }) => reads),
);
export const FEATURE_WRITES: WriteMethods<FeatureWrites> = mergeTables(
  FEATURES.map(({ writes }) => writes),
);

/** Creates the reconcilers of all features, for one leadership. */
export function createFeatureReconcilers(context: AlertContext & LeaseContext): LeaderReconciler[] {
  return FEATURES.flatMap(({ reconciler }) => reconciler?.(context) ?? []);
}

/** Turns the union `A | B` into `A & B`. */
type UnionToIntersection<T> = (T extends object ? (part: T) => void : never) extends (
  all: infer A,
) => void
  ? A
  : never;

function mergeTables<T>(tables: readonly T[]): UnionToIntersection<T> {
  return Object.assign({}, ...tables) as UnionToIntersection<T>;
}
