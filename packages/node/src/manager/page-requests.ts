import type { RequestPage } from "@waggle/swarm-manager";
import { TaskAccessError } from "@waggle/swarm-state";
import { withScope } from "@waggle/swarm-state/internal";
import { messageOf } from "../base/errors.ts";
import type { HostNetworkPort } from "../base/platform.ts";
import { dialNode } from "../peer/network/dial.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import { createRemotePort } from "../protocols/port-forward/client.ts";
import { requestPage } from "../task-networks/relay/route-check.ts";

/**
 * Requests the pages of tasks through forwarded ports. That passes by the password and the allow
 * list of a route, and needs no certificate.
 */
export function pageRequester(
  network: Pick<NodeNetwork, "dial" | "clock">,
  askTask: NonNullable<HostNetworkPort["askTask"]>,
): RequestPage {
  return ({ node, taskId, page }, parent) =>
    withScope(parent, ({ signal }) => {
      const dial = () =>
        dialNode(network, node, PROTOCOLS.portForward.name, { signal }).catch((cause: unknown) => {
          throw new TaskAccessError("unavailable", messageOf(cause), { cause });
        });
      return requestPage(
        async (port, request) => {
          const connection = await createRemotePort({ taskId, port, dial, signal }).connect();
          return askTask(connection, { ...request, signal });
        },
        page,
        signal,
      );
    });
}
