import type { NodeJson } from "@waggle/client";
import { withManagers } from "@waggle/client/internal/machines";
import type { Session } from "./session.ts";
import { contextOfSession, findMembers, nameOf } from "./swarm/inventory.ts";

/** A row of `swarm-node machine ls`. */
export interface MachineRow {
  readonly id: string;
  readonly hostname: string;
  readonly role: NodeJson["Spec"]["Role"];
  readonly state: string;
  readonly availability: string;
  /** Where other nodes reach it. */
  readonly address: string;
  /** The next three are absent if ssh does not reach the node. */
  readonly ssh?: string | undefined;
  readonly release?: string | undefined;
  readonly nodeJs?: string | undefined;
  /** Why ssh does not reach it. */
  readonly problem?: string | undefined;
}

export async function listMachines(session: Session): Promise<MachineRow[]> {
  const nodes = await withManagers(contextOfSession(session), session, ({ nodes }) => nodes.list());
  const members = await findMembers(nodes, session);
  return members
    .map(({ node, ssh, versions, problem }) => ({
      id: node.ID,
      hostname: nameOf(node),
      role: node.Spec.Role,
      state: node.Status.State,
      availability: node.Spec.Availability,
      address: node.Status.Addr ?? "",
      ssh: ssh?.address.url,
      ...versions,
      problem,
    }))
    .sort((a, b) => a.hostname.localeCompare(b.hostname, "en", { numeric: true }));
}
