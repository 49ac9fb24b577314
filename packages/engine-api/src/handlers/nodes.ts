import type { CheckJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { requireControl } from "../control/control.ts";
import { unimplemented } from "../errors.ts";
import { filterWords, labelFilters, objectSelection, parseFilters } from "../filters.ts";
import { readJson } from "../http/body.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { empty, type Exchange, json, listOf, type Reply } from "../http/exchange.ts";
import { booleanParameter, pageParameters, versionParameter } from "../http/query.ts";
import { findId, findNode } from "../lookups/objects.ts";
import { nodeSpec, writeNode } from "../objects/node.ts";
import type { Router } from "../server/router.ts";

const filterKeys = ["id", "name", "label", "node.label", "role", "membership"] as const;

/** Nodes of the swarm. */
export function addNodeHandlers(router: Router): void {
  router.on("GET", "/nodes", "read", list);
  router.on("GET", "/nodes/:id", "read", async (exchange) =>
    json(writeNode(await findNode(exchange))),
  );
  router.on("POST", "/nodes/:id/update", "admin", update);
  router.on("DELETE", "/nodes/:id", "admin", async (exchange) => {
    const control = requireControl(exchange.ports);
    const { node } = await findNode(exchange);
    await control.removeNode({ id: node.id, force: booleanParameter(exchange.query, "force") });
    return empty();
  });
  router.serve(endpoints.checkPath, "admin", checkPath);
}

/** Probes the network between a node and the node `to`. Not part of Docker's API. */
async function checkPath({
  ports,
  params,
  query,
}: ExchangeFor<"checkPath">): Promise<ReplyFor<"checkPath">> {
  const control = requireControl(ports);
  if (ports.checkPath === undefined) throw unimplemented("this node cannot probe the network");
  const from = await findId(control, "node", params.id);
  const to = await findId(control, "node", query.get("to") ?? from);
  return json((await ports.checkPath(from, to)) as readonly CheckJson[]);
}

async function list({ ports, query }: Exchange): Promise<Reply> {
  const control = requireControl(ports);
  const filters = parseFilters(query, filterKeys);
  const selection = {
    ...pageParameters(query),
    ...objectSelection(filters),
    // As in Docker, `label` means the labels of the Engine.
    engineLabels: labelFilters(filters, "label"),
    labels: labelFilters(filters, "node.label"),
    roles: filterWords(filters, "role", ["worker", "manager"]),
  };
  const memberships = filterWords(filters, "membership", ["accepted", "pending"]);
  const nodes =
    memberships?.includes("accepted") === false ? [] : await control.listNodes(selection);
  return listOf(nodes, writeNode);
}

async function update(exchange: Exchange): Promise<Reply> {
  const control = requireControl(exchange.ports);
  const version = versionParameter(exchange.query, "node");
  const spec = nodeSpec.read(await readJson(exchange.request), "");
  const { node } = await findNode(exchange, { seenVersion: version });
  await control.updateNode({ id: node.id, version, spec });
  return empty();
}
