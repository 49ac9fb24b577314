import type { NodeRow, Server } from "@waggle/node/dashboard";

/**
 * The dashboards at which the page may continue. None has the port of the present manager: if that has stopped, any user may
 * have taken its port, and pass on the proof of another manager.
 * @param pagePort - The port in the page's address. Behind a tunnel, it is not that of `present`.
 */
export function otherManagers(
  nodes: Iterable<Pick<NodeRow, "id" | "dashboardPort">>,
  present: Server | undefined,
  pagePort: number,
): Server[] {
  return [...nodes].flatMap(({ id: nodeId, dashboardPort: port }) => {
    if (port === undefined || nodeId === present?.nodeId) return [];
    return port === present?.port || port === pagePort ? [] : [{ nodeId, port }];
  });
}
