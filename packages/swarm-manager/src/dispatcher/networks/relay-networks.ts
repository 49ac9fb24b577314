import type { Node, Task, View } from "@waggle/swarm-state";
import { holdsAddresses } from "@waggle/swarm-state/internal";
import { addCount } from "../../internal/maps.ts";
import { hasOverlay } from "../../planner/task-networks.ts";

/**
 * The networks that a node joins through its relay. A node that has only a relay serves all
 * published ports, so it is in the ingress network without an address.
 */
export function relayNetworksOfNode(view: View, node: Node): readonly string[] {
  if (node.description?.engine.relay === undefined || hasOverlay(node)) return [];
  return Array.from(view.listBy("network", "mode", "ingress"), ({ id }) => id);
}

/** Tracks the networks that a node's tasks join without an address, through the relay. */
export class RelayNetworks {
  readonly #ofTask = new Map<string, readonly string[]>();
  readonly #tasksIn = new Map<string, number>();

  get ids(): Iterable<string> {
    return this.#tasksIn.keys();
  }

  restart(tasks: Iterable<Task>): void {
    this.#ofTask.clear();
    this.#tasksIn.clear();
    for (const task of tasks) this.note(task);
  }

  /** Records a new or changed task. Returns whether `ids` has changed. */
  note(task: Task): boolean {
    const { id, relayNetworkIds } = task;
    if (relayNetworkIds === undefined || !holdsAddresses(task)) return this.noteRemoval(id);
    if (this.#ofTask.has(id)) return false;
    this.#ofTask.set(id, relayNetworkIds);
    return this.#count(relayNetworkIds, 1);
  }

  /** Records a removed task. Returns whether `ids` has changed. */
  noteRemoval(taskId: string): boolean {
    const networkIds = this.#ofTask.get(taskId);
    if (networkIds === undefined) return false;
    this.#ofTask.delete(taskId);
    return this.#count(networkIds, -1);
  }

  #count(networkIds: readonly string[], change: 1 | -1): boolean {
    const before = this.#tasksIn.size;
    for (const id of networkIds) addCount(this.#tasksIn, id, change);
    return this.#tasksIn.size !== before;
  }
}
