import type { Cluster, Transaction, View } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import {
  clusterSchema,
  clusterSpecSchema,
  flag,
  integer,
  optional,
  record,
  text,
} from "@waggle/swarm-state/schema";
import { PEM_LENGTH_MAX } from "../../authority/limits.ts";
import { beginRotation, type RootRequest } from "../../authority/root-rotation.ts";
import { requireCertificates, withoutKeys } from "../../authority/secured-cluster.ts";
import { finishUpgrade, lacksCertificate } from "../../migrations/shared-secret.ts";
import { ControlError, precondition } from "../../errors.ts";
import type { CertificateAndKey } from "../../ports/crypto.ts";
import { requireSpecSeen } from "../../require.ts";
import type { CoreReads, CoreWrites } from "../api.ts";
import type { ControlContext, ReadMethods, WriteMethods } from "../method.ts";
import { validateCluster } from "../validate/cluster.ts";
import { beginEncryption, whyNotEncrypt } from "../../rules/network-encryption.ts";

type ClusterUpdate = Parameters<CoreWrites["updateCluster"]>[0];

/**
 * Returns the cluster object.
 * @throws ControlError `not-found` if the swarm is not initialised yet.
 */
export function requireCluster(view: View): Cluster {
  const cluster = clusterOf(view);
  if (cluster !== undefined) return cluster;
  throw new ControlError("not-found", "the swarm has no cluster object");
}

export const clusterReads: ReadMethods<Pick<CoreReads, "getCluster">> = {
  getCluster: (view) => withoutKeys(requireCluster(view)),
};

const pem = text(PEM_LENGTH_MAX);
const rootRequest = record<RootRequest>({
  own: optional(record<CertificateAndKey>({ certificate: pem, key: pem })),
  isCompromised: flag,
});

export const clusterWrites: WriteMethods<
  Pick<CoreWrites, "updateCluster" | "finishClusterUpgrade">
> = {
  updateCluster: {
    request: record<ClusterUpdate>({
      version: integer(),
      spec: clusterSpecSchema,
      rotate: record<ClusterUpdate["rotate"]>({
        workerToken: flag,
        managerToken: flag,
        unlockKey: optional(flag),
        root: optional(rootRequest),
      }),
    }),
    answer: clusterSchema,
    run: async (context, request) => {
      validateCluster(request.spec);
      await context.store.update((tx) => update(tx, request, context));
      return withoutKeys(requireCluster(context.store.view()));
    },
  },
  finishClusterUpgrade: {
    request: record<{ readonly force: boolean }>({ force: flag }),
    run: ({ store, newId }, { force }) =>
      store.update((tx) => {
        const cluster = requireCertificates(tx, "Finishing the upgrade");
        if (cluster.authority.upgrade === undefined) {
          throw precondition("This swarm has no shared secret, so there is nothing to finish.");
        }
        if (!force) assertAllHaveCertificates(tx);
        tx.update(finishUpgrade(cluster, newId));
      }),
  },
};

/**
 * Updates the cluster object. Rotating a token replaces its secret; the old token becomes invalid.
 */
function update(tx: Transaction, request: ClusterUpdate, context: ControlContext): void {
  requireSpecSeen(requireCluster(tx), request.version);
  const { spec, rotate } = request;
  const cluster = withNewKeys(tx, request, context);
  const { worker, manager } = cluster.joinSecrets;
  // An attacker could otherwise join during the rotation, and get the new keys.
  const isCompromised = rotate.root?.isCompromised === true;
  const joinSecrets = {
    worker: rotate.workerToken || isCompromised ? context.newId() : worker,
    manager: rotate.managerToken || isCompromised ? context.newId() : manager,
  };
  if (spec.encryptNetworks === true && cluster.spec.encryptNetworks !== true) {
    const obstacle = whyNotEncrypt(tx);
    if (obstacle !== undefined) throw precondition(obstacle);
    beginEncryption(tx);
  }
  tx.update({ ...cluster, spec, joinSecrets });
}

/** Returns the cluster object with the root and the unlock key that the update asks for. */
function withNewKeys(
  view: View,
  { spec, rotate }: ClusterUpdate,
  { crypto }: ControlContext,
): Cluster {
  const before = requireCluster(view);
  const { autolock = false, forceRotate = 0 } = spec;
  const changesRoot = rotate.root !== undefined || forceRotate !== (before.spec.forceRotate ?? 0);
  const changesLock = rotate.unlockKey === true || autolock !== (before.spec.autolock ?? false);
  if (!changesRoot && !changesLock) return before;
  if (rotate.unlockKey === true && !autolock && before.spec.autolock !== true) {
    throw precondition(
      "There is no unlock key to rotate. Create one with `docker swarm update --autolock=true`.",
    );
  }
  if (crypto === undefined) {
    throw new ControlError("unimplemented", "this swarm has no certificates");
  }
  const secured = requireCertificates(view, changesRoot ? "Rotating the root" : "Autolock");
  const cluster = changesRoot
    ? beginRotation(secured, rotate.root ?? { isCompromised: false }, crypto)
    : secured;
  if (!changesLock) return cluster;
  return {
    ...cluster,
    keys: { ...cluster.keys, unlock: autolock ? crypto.createSecret() : undefined },
  };
}

function assertAllHaveCertificates(view: View): void {
  for (const node of view.list("node")) {
    if (!lacksCertificate(node)) continue;
    throw precondition(
      "Some nodes have no certificate yet, and would have to join again. Nothing changed. `swarm-node ca status` lists" +
        " them. Update and start them, or use --force.",
    );
  }
}
