import type { RecoveryJson, SwarmJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { requireControl } from "../control/control.ts";
import { EngineApiError, unimplemented } from "../errors.ts";
import { readJson } from "../http/body.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { empty, type Exchange, json, type Reply } from "../http/exchange.ts";
import { booleanParameter, strictBooleanParameter, versionParameter } from "../http/query.ts";
import { toOptionalTime, toTime } from "../json/times.ts";
import { writeCluster } from "../objects/cluster.ts";
import {
  initRequest,
  joinRequest,
  recoveryRequest,
  unlockRequest,
} from "../objects/swarm-requests.ts";
import { readCustomRoot, readSwarmSpec } from "../objects/swarm-spec.ts";
import type { EnginePorts, MonitoringPort } from "../ports.ts";
import type { Router } from "../server/router.ts";

/** This node's membership, and the settings of the swarm. */
export function addSwarmHandlers(router: Router): void {
  router.on("POST", "/swarm/init", "admin", init);
  router.serve(endpoints.recoverSwarm, "admin", recover);
  router.on("POST", "/swarm/join", "admin", join);
  router.on("POST", "/swarm/leave", "admin", leave);
  router.on("GET", "/swarm", "read", inspect);
  router.on("POST", "/swarm/update", "admin", update);
  router.on("GET", "/swarm/unlockkey", "admin", unlockKey);
  router.serve(endpoints.getDashboardLink, "read", dashboard);
  router.on("POST", "/swarm/unlock", "admin", unlock);
  router.serve(endpoints.finishUpgrade, "admin", finishUpgrade);
  router.serve(endpoints.getManagers, "read", async ({ ports }) =>
    json(await monitor(ports).managers()),
  );
  router.serve(endpoints.getGossip, "read", ({ ports }) => json(monitor(ports).gossip()));
  router.serve(endpoints.getLoad, "read", async ({ ports }) => json(await monitor(ports).load()));
}

/**
 * Raft, gossip and load as this manager sees them, also without a quorum. Not part of Docker's API.
 */
function monitor(ports: EnginePorts): MonitoringPort {
  requireControl(ports);
  const port = ports.monitoring?.();
  if (port === undefined) throw unimplemented("this node does not report on Raft, gossip and load");
  return port;
}

async function init({ ports, request }: Exchange): Promise<Reply> {
  return json(await ports.swarm.init(initRequest.read(await readJson(request), "")));
}

/**
 * Recovers from a lost quorum and reports the changes. Docker's `init` with `ForceNewCluster`
 * returns only the node id.
 */
async function recover({
  ports,
  request,
}: ExchangeFor<"recoverSwarm">): Promise<ReplyFor<"recoverSwarm">> {
  const wanted = recoveryRequest.read(await readJson(request), "");
  if (ports.swarm.recover === undefined) {
    throw unimplemented("this node cannot recover from a lost quorum");
  }
  const recovery = await ports.swarm.recover(wanted);
  return json({
    NodeID: recovery.nodeId,
    LastEntry: { Term: recovery.lastEntry.term, Index: recovery.lastEntry.index },
    UnconfirmedEntries: recovery.unconfirmedEntries,
    RemovedManagers: recovery.removedManagers.map(({ nodeId, hostname, address }) => ({
      NodeID: nodeId,
      Hostname: hostname,
      Addr: address,
    })),
    Nodes: recovery.nodes,
    Services: recovery.services,
    Backup: recovery.backup,
  } satisfies RecoveryJson);
}

/** Returns the dashboard link. */
function dashboard({
  ports,
  caller,
}: ExchangeFor<"getDashboardLink">): ReplyFor<"getDashboardLink"> {
  requireControl(ports);
  // Users get their own link. The swarm-wide dashboard token would remain valid after the user is
  // removed.
  const link = caller ? ports.users?.()?.dashboardLink(caller) : ports.swarm.dashboardLink?.();
  if (link === undefined) throw unimplemented("this node has no dashboard");
  return json({ URL: link });
}

async function join({ ports, request }: Exchange): Promise<Reply> {
  const wanted = joinRequest.read(await readJson(request), "");
  if (wanted.remoteAddresses.length === 0) {
    throw new EngineApiError(400, "at least 1 RemoteAddr is required to join");
  }
  await ports.swarm.join(wanted);
  return empty();
}

async function leave({ ports, query }: Exchange): Promise<Reply> {
  await ports.swarm.leave({ force: booleanParameter(query, "force") });
  return empty();
}

async function inspect({ ports }: Exchange): Promise<Reply> {
  const cluster = await requireControl(ports).getCluster();
  const tokens = await ports.swarm.joinTokens();
  return json({
    ...writeCluster(cluster),
    StateVersion: cluster.stateVersion,
    JoinTokens: { Worker: tokens.worker, Manager: tokens.manager },
    LastBackup: cluster.lastBackup && {
      Time: toTime(cluster.lastBackup.atMs),
      WithVolumesTime: toOptionalTime(cluster.lastBackup.withVolumesAtMs),
    },
  } satisfies SwarmJson);
}

async function update({ ports, request, query, caller }: Exchange): Promise<Reply> {
  const control = requireControl(ports);
  const version = versionParameter(query, "swarm");
  const tokens = {
    workerToken: strictBooleanParameter(query, "rotateWorkerToken"),
    managerToken: strictBooleanParameter(query, "rotateManagerToken"),
  };
  const rotatesUnlockKey = strictBooleanParameter(query, "rotateManagerUnlockKey");
  // Not part of Docker's API.
  const isCompromised = strictBooleanParameter(query, "rotateCompromisedRoot");
  if (isCompromised && caller !== undefined) {
    throw new EngineApiError(
      409,
      "this would end the access of all users, also yours. Nothing changed. Run the command on a manager, or over ssh",
    );
  }
  const body = await readJson(request);
  const own = readCustomRoot(body);
  const rotate = {
    ...tokens,
    ...(rotatesUnlockKey ? { unlockKey: true } : {}),
    ...(own !== undefined || isCompromised ? { root: { own, isCompromised } } : {}),
  };
  const before = await control.getCluster();
  await control.updateCluster({ version, spec: readSwarmSpec(body, before.spec), rotate });
  return empty();
}

async function unlockKey({ ports }: Exchange): Promise<Reply> {
  requireControl(ports);
  return json({ UnlockKey: (await ports.swarm.unlockKey?.()) ?? "" });
}

async function unlock({ ports, request }: Exchange): Promise<Reply> {
  if (ports.swarm.status().state !== "locked" || ports.swarm.unlock === undefined) {
    throw new EngineApiError(409, "swarm is not locked");
  }
  await ports.swarm.unlock(unlockRequest.read(await readJson(request), ""));
  return empty();
}

/** Completes the migration to node certificates. */
async function finishUpgrade({
  ports,
  query,
}: ExchangeFor<"finishUpgrade">): Promise<ReplyFor<"finishUpgrade">> {
  await requireControl(ports).finishClusterUpgrade({ force: booleanParameter(query, "force") });
  return empty();
}
