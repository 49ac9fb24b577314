import type { RecoveryJson, RecoveryRequestJson, RestoreJson } from "../types/swarm.ts";
import type {
  InvitationJson,
  InviteRequestJson,
  UserJson,
  UserRequestJson,
  UserRightsJson,
  WhoAmIJson,
} from "../types/user.ts";
import type { Json } from "./endpoint.ts";

/** Swarm membership, backups and users. */
export const swarmEndpoints = {
  recoverSwarm: {
    method: "POST",
    path: "/swarm/recover",
    summary: "Makes this manager the only one after the quorum was lost.",
    strict: true,
    body: "json" as Json<RecoveryRequestJson>,
    response: "json" as Json<RecoveryJson>,
  },
  finishUpgrade: {
    method: "POST",
    path: "/swarm/finish-upgrade",
    summary: "Completes the migration of a swarm to node certificates.",
    query: { force: "Finish even if some nodes have no certificate yet." },
  },
  createBackup: {
    method: "POST",
    path: "/swarm/backup",
    summary: "Downloads an encrypted backup of the swarm state.",
    query: { withLayers: "Include the stored images and bundles." },
    body: "json" as Json<{ Key?: string | undefined }>,
    response: "stream",
  },
  recordBackup: {
    method: "POST",
    path: "/swarm/backup/record",
    summary: "Records that a backup was written completely.",
    query: { withVolumes: "The backup includes volumes." },
    strict: true,
  },
  restoreSwarm: {
    method: "POST",
    path: "/swarm/restore",
    summary: "Restores a swarm from a backup, whose key is in the `X-Backup-Key` header.",
    query: {
      listenAddr: "The address to listen on.",
      advertiseAddr: "The address to advertise to other nodes.",
      availability: "This node's availability. Default: as in the backup.",
      withoutNodes: "Remove the workers too, and contact no former node.",
      awaitVolumes: "Block the volumes of lost machines until their data is imported.",
      dryRun: "Report the result without changing anything.",
    },
    strict: true,
    body: "stream",
    response: "json" as Json<RestoreJson>,
  },
  growIngress: {
    method: "POST",
    path: "/swarm/grow-ingress",
    summary: "Replaces the ingress network with a larger one, without restarting tasks.",
    query: { subnet: "The new IPv4 subnet. Default: a free one of the address pool." },
    strict: true,
    response: "json" as Json<{ Id: string; Subnet: string; Warnings: string[] }>,
  },
  getDashboardLink: {
    method: "GET",
    path: "/swarm/dashboard",
    summary: "Returns a link to this manager's dashboard, including an access token.",
    response: "json" as Json<{ URL: string }>,
  },
  whoAmI: {
    method: "GET",
    path: "/whoami",
    summary: "Returns the caller's name, role and stacks.",
    response: "json" as Json<WhoAmIJson>,
  },
  listUsers: {
    method: "GET",
    path: "/users",
    summary: "Lists the users.",
    response: "json" as Json<UserJson[]>,
  },
  createUser: {
    method: "POST",
    path: "/users/create",
    summary: "Creates a user and a first invitation.",
    body: "json" as Json<UserRequestJson>,
    response: "json" as Json<InvitationJson>,
  },
  updateUser: {
    method: "POST",
    path: "/users/:id/update",
    summary: "Changes a user's role or stacks.",
    body: "json" as Json<Partial<UserRightsJson>>,
    response: "json" as Json<UserJson>,
  },
  inviteUser: {
    method: "POST",
    path: "/users/:id/invite",
    summary: "Creates an invitation with which a user adds another key.",
    body: "json" as Json<InviteRequestJson | undefined>,
    response: "json" as Json<InvitationJson>,
  },
  removeUser: {
    method: "DELETE",
    path: "/users/:id",
    summary: "Removes a user and closes the user's connections.",
  },
  acceptInvitation: {
    method: "POST",
    path: "/invitation",
    summary: "Registers the TLS client's key. The bearer token is the invitation secret.",
    standalone: true,
  },
} as const;
