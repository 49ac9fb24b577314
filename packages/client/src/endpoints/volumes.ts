import type { PinnedVolumeJson, VolumeHistoryJson } from "../types/volume.ts";
import type { Json } from "./endpoint.ts";

/** Pinned volumes. Docker's `/volumes` lists only the volumes of the node's own Engine. */
export const volumeEndpoints = {
  listVolumes: {
    method: "GET",
    path: "/swarm/volumes",
    summary: "Lists the pinned volumes.",
    query: {
      all: "Include volumes that are not pinned.",
      size: "Query the nodes for sizes.",
      stack: "List only this stack's volumes.",
    },
    response: "json" as Json<PinnedVolumeJson[]>,
  },
  inspectVolume: {
    method: "GET",
    path: "/swarm/volumes/:name",
    summary: "Returns a volume and the progress of its move.",
    response: "json" as Json<PinnedVolumeJson>,
  },
  moveVolume: {
    method: "POST",
    path: "/swarm/volumes/:name/move",
    summary: "Starts moving a volume to another node.",
    query: {
      node: "The target node. Required.",
      replace: "Delete a volume of the same name on the target.",
      noCopy: "Use the target's existing volume instead of copying data.",
      alone: "Allow one member of a cluster to get different data than the others.",
    },
    strict: true,
    response: "json" as Json<PinnedVolumeJson>,
  },
  failoverVolume: {
    method: "POST",
    path: "/swarm/volumes/:name/failover",
    summary: "Starts a failover to a standby copy. Writes since that copy are lost.",
    query: {
      store: "The `Store` of an entry in the volume's history.",
      allowDamage: "Use the copy even if some files are damaged.",
      alone: "Allow one member of a cluster to get different data than the others.",
    },
    strict: true,
    response: "json" as Json<PinnedVolumeJson>,
  },
  getVolumeHistory: {
    method: "GET",
    path: "/swarm/volumes/:name/history",
    summary: "Lists a volume's recovery points and other copies.",
    response: "json" as Json<VolumeHistoryJson>,
  },
  restoreVolume: {
    method: "POST",
    path: "/swarm/volumes/:name/restore",
    summary: "Starts restoring a volume to a recovery point.",
    query: {
      point: "The `ID` of an entry in the volume's history. Required.",
      into: "The volume that receives the data. Default: the same volume.",
      node: "The node for a volume that is new, or whose node is lost.",
      only: "Do not restore the volumes that were copied together with this one.",
      alone: "Allow one member of a cluster to get different data than the others.",
      members: "Comma-separated `VOLUME:POINT` pairs for the other cluster members.",
    },
    strict: true,
    response: "json" as Json<PinnedVolumeJson>,
  },
  restoreVolumeArchive: {
    method: "POST",
    path: "/swarm/volumes/:name/restore-archive",
    summary: "Restores a volume from a tar archive, and keeps the replaced data.",
    query: {
      node: "The target node. Default: the volume's node.",
      alone: "Allow one member of a cluster to get different data than the others.",
    },
    strict: true,
    body: "stream",
    response: "json" as Json<PinnedVolumeJson>,
  },
  importVolume: {
    method: "POST",
    path: "/swarm/volumes/:name/import",
    summary: "Imports a tar archive as the content of a volume.",
    query: {
      node: "The target node. Default: the volume's node.",
      replace: "Delete the existing data. Requires an administrator.",
      alone: "Allow one member of a cluster to get different data than the others.",
    },
    strict: true,
    body: "stream",
    response: "json" as Json<PinnedVolumeJson>,
  },
  exportVolume: {
    method: "GET",
    path: "/swarm/volumes/:name/export",
    summary: "Downloads a volume as a tar archive without pausing its tasks.",
    response: "stream",
  },
  exportVolumes: {
    method: "POST",
    path: "/swarm/volumes/export",
    summary: "Downloads a consistent snapshot of volumes on one node as a multiplexed stream.",
    query: {
      names: "Comma-separated volume names. Required.",
      maxPauseMs: "How long containers may be paused.",
      asIs: "Read the files without pausing containers.",
      orStandby: "Export the standby copy if the volume's node is down.",
      orFreshStandby: "Export a fresh standby copy if no node has space for a temporary copy.",
      point: "Export this recovery point.",
      node: "Export the copy on this node.",
    },
    strict: true,
    response: "stream",
  },
  releaseVolume: {
    method: "POST",
    path: "/swarm/volumes/:name/release",
    summary: "Unpins a volume without deleting its data.",
    strict: true,
  },
  removeVolume: {
    method: "POST",
    path: "/swarm/volumes/:name/remove",
    summary: "Deletes an unused volume with all its copies.",
    query: { node: "Delete only the old copy on this node." },
    strict: true,
  },
} as const;
