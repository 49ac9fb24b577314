import type { Node, NodeSpec, Transaction } from "@waggle/swarm-state";
import { flag, integer, nodeSchema, nodeSpecSchema, record } from "@waggle/swarm-state/schema";
import { deleteNode, revokeManagerKeys } from "../../authority/node-key.ts";
import { roleOf } from "../../authority/node-trust.ts";
import { isInNetwork } from "../../planner/task-networks.ts";
import type { MembershipPort } from "../../ports/membership.ts";
import { requestId } from "../../requests.ts";
import { requireObject, requireSpecSeen } from "../../require.ts";
import type { CoreReads, CoreWrites, ManagerView, NodeView } from "../api.ts";
import type { ReadMethods, WriteMethods } from "../method.ts";
import {
  requireNoVolumes,
  validateDemotion,
  validateNode,
  validateNodeRemoval,
  validatePromotion,
} from "../validate/node.ts";
import { withAnyKey } from "./read-list.ts";
import { hasLabels, selectObjects } from "./select-objects.ts";

export const nodeReads: ReadMethods<Pick<CoreReads, "listNodes" | "countNodes" | "getNode">> = {
  listNodes: (view, selection = {}, context) => {
    const { roles, engineLabels = [], networkId } = selection;
    const nodes = selectObjects(view, "node", selection, {
      candidates: [
        withAnyKey(view, "node", "role", roles),
        withAnyKey(view, "node", "network", networkId === undefined ? undefined : [networkId]),
        ...engineLabels.map((label) => withAnyKey(view, "node", "engine-label", [label])),
      ],
      matches: (node) =>
        roles?.includes(node.spec.role) !== false &&
        (networkId === undefined || isInNetwork(node, networkId)) &&
        hasLabels(node.description?.engine.labels ?? {}, engineLabels),
    });
    const managers = context.managers();
    return nodes.map((node) => nodeView(node, managers));
  },
  countNodes: (view) => ({
    nodes: view.count("node"),
    managers: view.countBy("node", "role", "member"),
  }),
  getNode: (view, id, context) => nodeView(requireObject(view, "node", id), context.managers()),
};

/**
 * The writes for nodes. A new role is only recorded here. The role reconciler carries out a
 * demotion, and the node itself a promotion. When a node is removed, the planners replace its tasks
 * and mark them as orphaned.
 */
export const nodeWrites: WriteMethods<Pick<CoreWrites, "updateNode" | "removeNode">> = {
  updateNode: {
    request: record<Parameters<CoreWrites["updateNode"]>[0]>({
      id: requestId,
      version: integer(),
      spec: nodeSpecSchema,
    }),
    answer: nodeSchema,
    run: async ({ store, membership }, request) => {
      await store.update((tx) => writeNodeSpec(tx, request, membership));
      return requireObject(store.view(), "node", request.id);
    },
  },
  removeNode: {
    request: record<Parameters<CoreWrites["removeNode"]>[0]>({ id: requestId, force: flag }),
    run: ({ store, membership }, { id, force }) =>
      store.update((tx) => {
        const node = requireObject(tx, "node", id);
        validateNodeRemoval(node, { force, membership });
        if (!force) requireNoVolumes(tx, node);
        deleteNode(tx, node);
      }),
  },
};

function nodeView(node: Node, managers: ReadonlyMap<string, ManagerView>): NodeView {
  if (node.manager === undefined) return { node, manager: undefined };
  const live = managers.get(node.id);
  return {
    node,
    manager: live ?? {
      leader: false,
      learner: false,
      reachability: "unknown",
      address: node.manager.address,
    },
  };
}

export function writeNodeSpec(
  tx: Transaction,
  request: { readonly id: string; readonly version: number; readonly spec: NodeSpec },
  membership: Pick<MembershipPort, "canRemoveManager" | "isMember">,
): void {
  const node = requireObject(tx, "node", request.id);
  validateNode(request.spec);
  requireSpecSeen(node, request.version);
  if (node.spec.role === "manager" && request.spec.role === "worker") {
    validateDemotion(tx, node, membership);
  }
  if (node.spec.role === "worker" && request.spec.role === "manager") validatePromotion(tx, node);
  const updated = { ...node, spec: request.spec };
  // A promotion can be taken back before the node has joined the Raft group.
  tx.update(roleOf(updated) === "worker" ? revokeManagerKeys(tx, updated) : updated);
}
