import type { RebalanceJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { hostnameOf } from "@waggle/swarm-state/internal";
import { requireControl } from "../control/control.ts";
import { readJson } from "../http/body.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { json } from "../http/exchange.ts";
import { field, record } from "../json/record.ts";
import { flag, texts } from "../json/values.ts";
import { findId } from "../lookups/objects.ts";
import type { Router } from "../server/router.ts";

/** `Services` has names, ids or unique id prefixes. Empty means all. */
const rebalanceRequest = record("RebalanceRequest", {
  fields: { services: field("Services", texts), dryRun: field("DryRun", flag) },
  isStrict: true,
});

/** Moves tasks so that services are spread evenly. Not part of Docker's API. */
export function addRebalanceHandlers(router: Router): void {
  router.serve(endpoints.rebalanceServices, "admin", rebalance);
}

async function rebalance({
  ports,
  request,
}: ExchangeFor<"rebalanceServices">): Promise<ReplyFor<"rebalanceServices">> {
  const control = requireControl(ports);
  const wanted = rebalanceRequest.read(await readJson(request), "");
  const named = wanted.services.map((name) => findId(control, "service", name));
  const { moves, skipped, isComplete } = await control.rebalanceService({
    serviceIds: await Promise.all(named),
    dryRun: wanted.dryRun,
  });
  const [services, nodes] = await Promise.all([control.listServices(), control.listNodes()]);
  const serviceNames = new Map(services.map(({ service }) => [service.id, service.spec.name]));
  const hostnames = new Map(nodes.map(({ node }) => [node.id, hostnameOf(node)]));
  const serviceOf = (id: string) => ({ ID: id, Name: serviceNames.get(id) ?? "" });
  const nodeOf = (id: string) => ({ ID: id, Hostname: hostnames.get(id) ?? "" });
  return json({
    Moves: moves.map((move) => ({
      Service: serviceOf(move.serviceId),
      TaskID: move.taskId,
      Slot: move.slot,
      From: nodeOf(move.fromNodeId),
      To: nodeOf(move.toNodeId),
      Reason: move.reason,
    })),
    Skipped: skipped.map(({ serviceId, reason }) => ({
      Service: serviceOf(serviceId),
      Reason: reason,
    })),
    Complete: isComplete,
  } satisfies RebalanceJson);
}
