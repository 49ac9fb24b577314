import { dependencyKey, STACK_LABEL } from "@waggle/swarm-state/internal";
import { hasEnded } from "@waggle/swarm-state";
import type { Change, ChangeEvent, Stack, Task, View } from "@waggle/swarm-state";
import { addTo, deleteFrom } from "../internal/maps.ts";
import { type AgentFacts, AssignmentSet } from "./assignment-set.ts";
import { hasRoutes } from "../rules/routes/sites.ts";
import { NetworkDirectory } from "./networks/network-directory.ts";
import { hasManyReplicas } from "./node-tasks.ts";

/** Computes the assignments of all agents that are connected to this manager. */
export class AssignmentSource {
  readonly #view: () => View;
  readonly #networks: NetworkDirectory;
  /** The assignments of the newest session of each node. */
  readonly #byNode = new Map<string, AssignmentSet>();
  /** The assignments that contain each secret and config, by `dependencyKey`. */
  readonly #byFile = new Map<string, Set<AssignmentSet>>();
  /** Callbacks to call once the whole event is processed. */
  readonly #changed = new Set<() => void>();
  #hadRoutes: boolean;

  constructor(view: () => View) {
    this.#hadRoutes = hasRoutes(view());
    this.#view = view;
    this.#networks = new NetworkDirectory(view);
  }

  /**
   * Tracks the assignments of a node. `onChange` is called after log entries that change them. What
   * its agent has already, or does not support, is left out.
   */
  open(nodeId: string, onChange: () => void, agent: AgentFacts = {}): AssignmentSet {
    const set: AssignmentSet = new AssignmentSet({
      nodeId,
      agent,
      view: this.#view,
      networks: this.#networks,
      onChange: () => this.#changed.add(onChange),
      onFileUse: (key, isUsed) => (isUsed ? addTo : deleteFrom)(this.#byFile, key, set),
      onClose: () => {
        this.#changed.delete(onChange);
        if (this.#byNode.get(nodeId) === set) this.#byNode.delete(nodeId);
      },
    });
    this.#byNode.set(nodeId, set);
    return set;
  }

  /** Processes an event of the store, then calls `onChange` for the affected nodes. */
  apply({ changes, restored }: ChangeEvent): void {
    if (restored) {
      this.#networks.clear();
      for (const set of this.#byNode.values()) set.restart();
    } else {
      // Networks first, so that a node that joins one gets its current members.
      this.#networks.apply(changes);
      for (const change of changes) this.#note(change);
    }
    if (hasRoutes(this.#view()) !== this.#hadRoutes) {
      this.#hadRoutes = !this.#hadRoutes;
      for (const set of this.#byNode.values()) set.noteNode();
    }
    const changed = [...this.#changed];
    this.#changed.clear();
    for (const onChange of changed) onChange();
  }

  /** Tasks that wait for their `workingRoutes` learn when a deployment no longer asks for them. */
  #noteWorkingRoutes(before: Stack, { deployment, progress }: Stack): void {
    const recent = [before.deployment, before.history.at(-1)];
    if (recent.every((each) => each?.workingRoutes === undefined)) return;
    const isSame =
      before.deployment.number === deployment.number && deployment.state === "deploying";
    for (const [at, { serviceId, state }] of progress.entries()) {
      if (serviceId === undefined || (isSame && before.progress[at]?.state === state)) continue;
      this.#noteNewTasks(this.#view().tasksOfService(serviceId));
    }
  }

  #noteNewTasks(tasks: Iterable<Task>): void {
    for (const task of tasks) {
      if (task.runningSinceMs === undefined) this.#byNode.get(task.nodeId)?.noteTask(task);
    }
  }

  #note(change: Change): void {
    const { type, object } = change;
    switch (object.kind) {
      case "task": {
        const set = this.#byNode.get(object.nodeId);
        if (type === "delete") set?.noteTaskRemoval(object.id);
        else set?.noteTask(object);
        // A task that is held back for its `workingRoutes` must replace one that has crashed.
        if (type === "update" && hasEnded(object) && STACK_LABEL in object.service.labels) {
          this.#noteNewTasks(this.#view().tasksOfReplica(object));
        }
        return;
      }
      case "service":
        if (change.type !== "update" || change.previous?.kind !== "service") return;
        if (hasManyReplicas(change.previous) === hasManyReplicas(object)) return;
        for (const task of this.#view().tasksOfService(object.id)) {
          this.#byNode.get(task.nodeId)?.noteTask(task);
        }
        return;
      case "stack":
        if (change.type === "update" && change.previous?.kind === "stack") {
          this.#noteWorkingRoutes(change.previous, object);
        }
        return;
      case "node":
        this.#byNode.get(object.id)?.noteNode();
        return;
      case "network":
        if (object.spec.ingress) for (const set of this.#byNode.values()) set.noteNode();
        return;
      case "secret":
      case "config": {
        const key = dependencyKey(object);
        for (const set of this.#byFile.get(key) ?? []) set.noteFile(key);
        return;
      }
      default:
    }
  }
}
