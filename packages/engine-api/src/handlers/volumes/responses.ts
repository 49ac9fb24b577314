import type { PinnedVolumeJson, VolumeNodeJson } from "@waggle/client";
import type { FullControlApi, VolumeView } from "@waggle/swarm-manager";
import { hostnameOf } from "@waggle/swarm-state";
import { visibleText } from "../../json/visible-text.ts";

/** Converts volumes, with the names and states of their nodes. */
export async function writeVolumes(
  control: FullControlApi,
  views: readonly VolumeView[],
): Promise<PinnedVolumeJson[]> {
  const ids = new Set(
    views.flatMap(({ volume, copies = [] }) => [
      ...copies.map(({ nodeId }) => nodeId),
      volume.nodeId,
      volume.move?.toNodeId ?? "",
      ...(volume.formerNodeIds ?? []),
    ]),
  );
  ids.delete("");
  const found = ids.size === 0 ? [] : await control.listNodes({ idPrefixes: [...ids] });
  const nodes = new Map(found.map(({ node }) => [node.id, node]));
  const nodeOf = (ID: string): VolumeNodeJson => {
    const node = nodes.get(ID);
    if (node === undefined) return { ID, Hostname: "", State: "removed" };
    const State = node.status.state === "ready" ? node.spec.availability : node.status.state;
    return { ID, Hostname: visibleText(hostnameOf(node)), State };
  };
  return views.map(
    ({
      volume: { name, nodeId, formerNodeIds = [], move, failure, partialImportId, owner, replica },
      services,
      copies,
      isUnpinned,
      waiting = [],
    }) => ({
      Name: name,
      Node: nodeId === "" ? undefined : nodeOf(nodeId),
      Services: services,
      FormerNodes: formerNodeIds.map(nodeOf),
      Copies: copies?.map((copy) => ({ Node: nodeOf(copy.nodeId), Bytes: copy.bytes })),
      Stack: owner === "" ? undefined : owner,
      Target: replica && visibleText(replica.target),
      Unpinned: isUnpinned,
      Move: move && {
        ID: move.id,
        GroupID: move.groupId,
        To: nodeOf(move.toNodeId),
        Phase: move.phase,
        CopiedBytes: move.copiedBytes,
        Problem: move.problem && visibleText(move.problem.message),
      },
      Failure: failure && visibleText(failure),
      Blocked: (move === undefined && partialImportId !== undefined) || undefined,
      Waiting: waiting.map(({ service, state, problem }) => ({
        Service: service,
        State: state,
        Problem: problem && visibleText(problem),
      })),
    }),
  );
}
