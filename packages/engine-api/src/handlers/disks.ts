import type { DiskUseJson, NodeDisksJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { DiskReport, DiskUse, Node } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import { isRestricted } from "../access/access.ts";
import { requireControl } from "../control/control.ts";
import { EngineApiError, messageOf, unimplemented } from "../errors.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { json } from "../http/exchange.ts";
import { USAGE_NODES_MAX } from "../limits.ts";
import { findId } from "../lookups/objects.ts";
import type { Router } from "../server/router.ts";

/** Disk usage per node. Not part of Docker's API. */
export function addDiskHandlers(router: Router): void {
  router.serve(endpoints.listDisks, "read", listDisks);
}

async function listDisks({
  caller,
  ports,
  query,
}: ExchangeFor<"listDisks">): Promise<ReplyFor<"listDisks">> {
  const control = requireControl(ports);
  const fetchDiskReport = ports.disks?.bind(ports);
  if (fetchDiskReport === undefined) throw unimplemented("this node does not measure disks");
  const name = query.get("node") ?? "";
  const nodes = await control.listNodes(
    name === "" ? {} : { idPrefixes: [await findId(control, "node", name)] },
  );
  if (nodes.length > USAGE_NODES_MAX) {
    throw new EngineApiError(
      400,
      `at most ${USAGE_NODES_MAX} nodes can be measured per request: name a node`,
    );
  }
  const measure = async (node: Node): Promise<NodeDisksJson> => {
    const empty = { ID: node.id, Hostname: hostnameOf(node), Disks: [], Uses: [], Warnings: [] };
    if (node.status.state === "down") return { ...empty, Error: "it is down" };
    try {
      const report = await fetchDiskReport(node);
      // Warnings can name volumes too.
      const totals = { ...report, uses: withoutNames(report.uses), warnings: [] };
      return { ...empty, ...writeReport(isRestricted(caller) ? totals : report) };
    } catch (error) {
      return { ...empty, Error: messageOf(error) };
    }
  };
  const all = await Promise.all(nodes.map(({ node }) => measure(node)));
  return json(all.sort((a, b) => a.Hostname.localeCompare(b.Hostname)));
}

/**
 * One sum for each kind and disk. Only administrators may list the volumes of a node's Docker
 * Engine.
 */
function withoutNames(uses: readonly DiskUse[]): DiskUse[] {
  const sums = new Map<string, DiskUse>();
  for (const { kind, mountPoint, bytes } of uses) {
    const key = [kind, mountPoint, bytes === undefined].join();
    sums.set(key, {
      kind,
      mountPoint,
      bytes: bytes === undefined ? undefined : bytes + (sums.get(key)?.bytes ?? 0),
    });
  }
  return [...sums.values()];
}

function writeReport({
  disks,
  uses,
  warnings,
}: DiskReport): Pick<NodeDisksJson, "Disks" | "Uses" | "Warnings"> {
  return {
    Disks: disks.map(({ mountPoint, room: space, isReadOnly }) => ({
      MountPoint: mountPoint,
      Room:
        space === undefined
          ? null
          : {
              TotalBytes: space.totalBytes,
              FreeBytes: space.freeBytes,
              TotalInodes: space.totalInodes,
              FreeInodes: space.freeInodes,
            },
      ...(isReadOnly === true && { ReadOnly: true }),
    })),
    Uses: uses.map(({ kind, name = "", mountPoint = "", bytes = null }): DiskUseJson => ({
      Kind: kind,
      Name: name,
      MountPoint: mountPoint,
      Bytes: bytes,
    })),
    Warnings: warnings,
  };
}
