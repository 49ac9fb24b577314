import type {
  Assignments,
  Dependency,
  Node,
  SessionHello,
  StaleBuckets,
  Task,
  View,
} from "@waggle/swarm-state";
import { routePortsOf } from "@waggle/swarm-state/internal";
import { canJoin } from "../planner/network-needs.ts";
import { hasRoutes } from "../rules/routes/sites.ts";
import { SITES } from "./networks/describe.ts";
import type { NetworkDirectory } from "./networks/network-directory.ts";
import { NodeNetworks } from "./networks/node-networks.ts";
import { RelayNetworks, relayNetworksOfNode } from "./networks/relay-networks.ts";
import { type FileUseListener, NodeFiles } from "./node-files.ts";
import { NodeTasks } from "./node-tasks.ts";
import { moreUrgent, type Urgency } from "./urgency.ts";

/**
 * What the agent of a session has and supports. The state may still have the description of an
 * earlier agent.
 */
export type AgentFacts = Partial<
  Pick<SessionHello, "description" | "networkDigest" | "readsMemberStates" | "readsShortMembers">
>;

/** Options of {@link AssignmentSet}. */
export interface AssignmentSetOptions {
  readonly nodeId: string;
  readonly agent: AgentFacts;
  readonly view: () => View;
  readonly networks: NetworkDirectory;
  /** Called when there is something to send, or when it becomes urgent. */
  readonly onChange: () => void;
  readonly onFileUse: FileUseListener;
  readonly onClose: () => void;
}

/** Tracks the tasks and dependencies that one agent has, and the changes that it still needs. */
export class AssignmentSet {
  readonly #options: AssignmentSetOptions;
  readonly #tasks = new NodeTasks(() => this.#view());
  readonly #files: NodeFiles;
  readonly #relayNetworks = new RelayNetworks();
  readonly #networks: NodeNetworks;
  /** Whether the agent needs a complete set next, not only changes. */
  #needsCompleteSet = true;
  /**
   * The remaining messages of a complete set whose first one was sent. No other message may be sent
   * before them.
   */
  #remainingMessages: readonly (() => Assignments)[] = [];
  #urgency: Urgency = "now";
  /** The digest in the agent's `hello`. It is valid only for the first complete set. */
  #digest: string | undefined;

  constructor(options: AssignmentSetOptions) {
    this.#options = options;
    this.#digest = options.agent.networkDigest;
    this.#files = new NodeFiles(options.onFileUse);
    this.#networks = new NodeNetworks(options.networks, {
      networkChanged: (urgency) => this.#raiseUrgency(urgency),
    });
  }

  urgency(): Urgency {
    return this.#urgency;
  }

  /** Starts over with a complete set, after a snapshot has replaced the state. */
  restart(): void {
    this.#needsCompleteSet = true;
    this.#networks.close();
    this.#raiseUrgency("now");
  }

  /** Records that a task of the node was created or changed. */
  noteTask(task: Task): void {
    if (this.#needsCompleteSet) return;
    if (this.#relayNetworks.note(task)) this.noteNode();
    this.#files.noteTask(task);
    if (this.#tasks.note(task) || this.#files.hasNew) this.#raiseUrgency("soon");
  }

  noteTaskRemoval(taskId: string): void {
    if (this.#needsCompleteSet) return;
    if (this.#relayNetworks.noteRemoval(taskId)) this.noteNode();
    this.#files.noteTaskRemoval(taskId);
    if (this.#tasks.noteRemoval(taskId) || this.#files.hasNew) this.#raiseUrgency("soon");
  }

  /** Records that a secret or config changed. */
  noteFile(key: string): void {
    if (!this.#needsCompleteSet && this.#files.noteFile(key)) this.#raiseUrgency("soon");
  }

  /** Records that the node's networks may have changed. */
  noteNode(): void {
    const networkIds = this.#networkIds();
    if (this.#needsCompleteSet || !this.#networks.setNetworks(networkIds)) return;
    this.#tasks.setNetworks(networkIds, this.#view().tasksOfNode(this.#options.nodeId));
    this.#raiseUrgency("soon");
  }

  /**
   * Prepares a part of a complete set in advance. Returns false when everything is prepared. Do not
   * call it after `close`.
   */
  prepare(): boolean {
    return this.#needsCompleteSet && this.#networks.prepare(this.#networkIds());
  }

  /**
   * Returns the next message: first the complete set, then changes. Undefined if there is nothing
   * to send.
   */
  take(): Assignments | undefined {
    if (
      this.#remainingMessages.length === 0 &&
      (this.#needsCompleteSet || !this.#networks.catchUp())
    ) {
      this.#remainingMessages = this.#buildCompleteSet();
    }
    const [next = () => this.#changes(), ...rest] = this.#remainingMessages;
    this.#remainingMessages = rest;
    const message = next();
    this.#urgency = this.#hasMore() ? "now" : "never";
    return message;
  }

  /** Call it when the session ends. */
  close(): void {
    this.#needsCompleteSet = true;
    this.#networks.close();
    this.#files.clear();
    this.#options.onClose();
  }

  #buildCompleteSet(): (() => Assignments)[] {
    this.#needsCompleteSet = false;
    this.#relayNetworks.restart(this.#view().tasksOfNode(this.#options.nodeId));
    const networkIds = this.#networkIds();
    const { messages, staleBuckets } = this.#networks
      .restart(networkIds)
      .missingFrom(this.#digest, this.#options.agent);
    this.#digest = undefined;
    const ofNode = this.#view().tasksOfNode(this.#options.nodeId);
    const tasks = this.#tasks.restart(ofNode, networkIds);
    return [...messages.map((message) => () => message), () => this.#endOfSet(tasks, staleBuckets)];
  }

  /**
   * Builds the last message of a complete set. Reads secrets only now: their tasks may have ended
   * since the first message of the set.
   */
  #endOfSet(tasks: readonly Task[], staleBuckets: StaleBuckets | undefined): Assignments {
    const view = this.#view();
    const files = this.#files.restart(view, view.tasksOfNode(this.#options.nodeId));
    const dependencies = files.length > 0 ? { dependencies: files } : {};
    return {
      type: "assignments",
      mode: "complete",
      tasks,
      ...dependencies,
      ...(staleBuckets && { staleBuckets }),
    };
  }

  /**
   * Sends new dependencies before or with the tasks that need them, and removes unused ones after
   * the tasks.
   */
  #changes(): Assignments | undefined {
    const { items, states, removed } = this.#networks.takeChanges(this.#options.agent);
    const dependencies: Dependency[] = [...items, ...this.#files.takeNew(this.#view())];
    const hasAllDependencies = !this.#networks.hasChanges && !this.#files.hasNew;
    const { tasks, removedTaskIds } = hasAllDependencies
      ? this.#tasks.take()
      : { tasks: [], removedTaskIds: [] };
    const hasTasks = !hasAllDependencies || tasks.length + removedTaskIds.length > 0;
    const removedDependencies = hasTasks
      ? removed
      : [...removed, ...this.#files.takeUnused(), ...this.#networks.takeLeft()];
    if (!hasTasks && dependencies.length + states.length + removedDependencies.length === 0) {
      return undefined;
    }
    return {
      type: "assignments",
      mode: "incremental",
      tasks,
      removedTaskIds,
      ...(dependencies.length > 0 && { dependencies }),
      ...(states.length > 0 && { memberStates: states }),
      ...(removedDependencies.length > 0 && { removedDependencies }),
    };
  }

  #hasMore(): boolean {
    return (
      this.#needsCompleteSet ||
      this.#remainingMessages.length > 0 ||
      this.#networks.hasChanges ||
      this.#files.hasNew ||
      this.#tasks.isWaiting ||
      this.#files.hasUnused ||
      this.#networks.hasLeft
    );
  }

  #networkIds(): ReadonlySet<string> {
    const node = this.#view().get("node", this.#options.nodeId);
    if (node === undefined) return new Set();
    return new Set([
      ...(node.addresses ?? []).map(({ networkId }) => networkId).filter((id) => this.#canJoin(id)),
      ...relayNetworksOfNode(this.#view(), node),
      ...this.#relayNetworks.ids,
      ...(this.#servesRoutes(node) ? [SITES] : []),
    ]);
  }

  /** Whether to send sites to the node. */
  #servesRoutes({ spec, description: stored }: Node): boolean {
    const { description = stored } = this.#options.agent;
    return routePortsOf({ spec, description }) !== undefined && hasRoutes(this.#view());
  }

  /**
   * Whether the agent supports the network. One without WireGuard must not get an encrypted
   * network.
   */
  #canJoin(networkId: string): boolean {
    const { description } = this.#options.agent;
    return (
      description === undefined || canJoin(description, this.#view().get("network", networkId))
    );
  }

  #view(): View {
    return this.#options.view();
  }

  #raiseUrgency(urgency: Urgency): void {
    if (moreUrgent(this.#urgency, urgency) === this.#urgency) return;
    this.#urgency = urgency;
    this.#options.onChange();
  }
}
