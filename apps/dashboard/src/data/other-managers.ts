import type { NodeRow, Server } from "@waggle/node/dashboard";

export interface OtherManager extends Server {
  readonly origin: string;
}

/**
 * The dashboards at which the page may continue. On loopback, none has the port of the present manager: if that has stopped,
 * any user may have taken its port, and pass on the proof of another manager.
 * @param page - The page's address. Behind a tunnel, its port is not that of `present`.
 */
export function otherManagers(
  nodes: Iterable<Pick<NodeRow, "id" | "dashboardPort" | "dashboardAddress">>,
  present: Server | undefined,
  page: Pick<URL, "protocol" | "port">,
): OtherManager[] {
  return [...nodes].flatMap(({ id: nodeId, dashboardPort: port, dashboardAddress: address }) => {
    if (nodeId === present?.nodeId) return [];
    if (page.protocol === "https:")
      return address === undefined ? [] : [{ nodeId, port: 0, origin: `https://${address}` }];
    if (port === undefined || port === present?.port || port === Number(page.port)) return [];
    return [{ nodeId, port, origin: `http://127.0.0.1:${port}` }];
  });
}
