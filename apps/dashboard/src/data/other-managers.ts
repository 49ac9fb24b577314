import type { NodeRow, Server } from "@waggle/node/internal/dashboard";

export interface OtherManager extends Server {
  readonly origin: string;
}

/**
 * Returns the dashboards that the page can fail over to. On loopback, the current manager's port is
 * excluded: once that manager stops, any user could take the port and relay another manager's
 * proof.
 * @param page - The page's address. Behind a tunnel, its port differs from the port of `present`.
 */
export function otherManagers(
  nodes: Iterable<Pick<NodeRow, "id" | "dashboardPort" | "dashboardAddress">>,
  present: Server | undefined,
  page: Pick<URL, "protocol" | "port">,
): OtherManager[] {
  return [...nodes].flatMap(({ id: nodeId, dashboardPort: port, dashboardAddress: address }) => {
    if (nodeId === present?.nodeId) return [];
    if (page.protocol === "https:") {
      return address === undefined ? [] : [{ nodeId, port: 0, origin: `https://${address}` }];
    }
    if (port === undefined || port === present?.port || port === Number(page.port)) return [];
    return [{ nodeId, port, origin: `http://127.0.0.1:${port}` }];
  });
}
