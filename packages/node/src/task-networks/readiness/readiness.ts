import type { MemberEvent } from "@waggle/gossip-swim";
import type { Agent, AgentEvent, NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkMember } from "@waggle/swarm-state";
import type { Clock } from "../../base/clock.ts";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import { type IndexedUpdate, type MemberIndex, removedMemberIds } from "../member-index.ts";
import { Reachability, type ReachabilityOptions } from "./reachability.ts";
import { LostNodes } from "./lost-nodes.ts";
import { decodeNotice, hashOfTask, isStartingNotice, type ReadinessNotice } from "./notice.ts";
import { NoticePublisher } from "./notice-publisher.ts";
import { ReadyMembers } from "./ready-members.ts";

/**
 * Time for a restarted agent to find out which of its tasks still run. Until then, its last notice
 * stays valid.
 */
const TASKS_CHECKED_MS = 1_000;

type OwnAgent = Pick<Agent, "tasks" | "aloneSinceMs">;

export interface ReadinessOptions extends Pick<ReachabilityOptions, "onNode" | "onHost"> {
  readonly nodeId: string;
  /** Whether gossip has started with `STARTING_NOTICE`. */
  readonly isResumed: boolean;
  /** The gossip network, which must not have discovered other nodes yet. */
  readonly gossip: Pick<GossipNetwork, "member" | "subscribeMembers" | "setMeta">;
  /** Readiness applies each update to this index before it calls `onUpdate`. */
  readonly members: MemberIndex;
  readonly onUpdate: (update: IndexedUpdate) => void;
  readonly clock: Pick<Clock, "awake" | "setTimer">;
  readonly random: () => number;
}

/**
 * Decides which tasks get traffic from this node: from the managers' networks, the notices of other
 * nodes, and its own agent. Publishes this node's notice.
 */
export class Readiness {
  readonly #options: ReadinessOptions;
  readonly #members: ReadyMembers;
  readonly #lost: LostNodes;
  readonly #reachability: Reachability;
  readonly #publisher: NoticePublisher;
  /**
   * The last notice of each node, unless it is empty. It stays while the node is offline or starts.
   */
  readonly #notices = new Map<string, ReadinessNotice>();
  /** The number of notices after they were last pruned. */
  #keptNotices = 0;
  /** Whether each task of this node has the state `running`. */
  readonly #ownTasks = new Map<string, boolean>();
  /** The running tasks of this node that have stopped serving. */
  readonly #ending = new Set<string>();
  #agent: OwnAgent | undefined;
  /** Whether the node has restarted, and has found neither a manager nor another node yet. */
  #isSearching: boolean;
  readonly #cleanups: (() => void)[] = [];

  constructor(options: ReadinessOptions) {
    const { gossip } = options;
    this.#options = options;
    this.#isSearching = options.isResumed;
    this.#members = new ReadyMembers({
      members: options.members,
      runs: (member) => this.#runs(member),
      onUpdate: (update) => {
        options.onUpdate(update);
        this.#reachability.update(update);
      },
    });
    this.#reachability = new Reachability({
      ...options,
      isLost: (nodeId, wasLost) => this.#lost.isLost(nodeId, wasLost),
    });
    this.#lost = new LostNodes({ ...options, reachability: this.#reachability });
    this.#publisher = new NoticePublisher({
      ...options,
      tasks: () => this.#agent?.tasks() ?? [],
      runs: (taskId) => this.#ownRuns(taskId) === true,
      memberOf: (taskId) => this.#members.get(taskId),
      isAlone: () => this.#isAlone(),
      publish: (meta) => gossip.setMeta(meta),
    });
    this.#cleanups.push(gossip.subscribeMembers((event) => this.#nodeChanged(event)));
  }

  /** Takes an update from the managers. */
  update(update: NetworkUpdate): void {
    this.#members.update(update);
    const isOwn = (id: string): boolean => this.#ownTasks.has(id);
    if (
      update.complete ||
      removedMemberIds(update).some(isOwn) ||
      update.changed.some(({ id }) => isOwn(id))
    ) {
      this.#publisher.changed();
    }
  }

  /** Call it with each event of the agent, also during its start. */
  agentChanged(event: AgentEvent): void {
    if (event.type === "managers:lost" || event.type === "managers:returned") {
      this.#lost.setIsolated(event.type === "managers:lost");
      this.#publisher.changed();
    } else if (event.type === "session:opened") {
      this.#isSearching = false;
      this.#lost.setIsolated(false);
    } else if (event.type === "task:removed") {
      this.#ownTasks.delete(event.taskId);
      this.#ending.delete(event.taskId);
    } else if (event.type === "task:serving") {
      if (event.isServing) this.#ending.delete(event.taskId);
      else this.#ending.add(event.taskId);
      this.#taskChanged(event.taskId);
    } else if (event.type === "task:status") {
      const isRunning = event.status.state === "running";
      this.#ownTasks.set(event.taskId, isRunning);
      if (!isRunning) this.#ending.delete(event.taskId);
      this.#taskChanged(event.taskId);
    }
  }

  /** Call it when the agent has started. */
  follow(agent: OwnAgent): void {
    const { isResumed, clock } = this.#options;
    this.#agent = agent;
    for (const { id, status } of agent.tasks()) this.#ownTasks.set(id, status.state === "running");
    this.#members.refresh(this.#ownTasks.keys());
    this.#cleanups.push(
      clock.setTimer(isResumed ? TASKS_CHECKED_MS : 0, () => this.#publisher.start({ isResumed })),
    );
  }

  stop(): void {
    for (const end of this.#cleanups.splice(0)) end();
    this.#publisher.stop();
    this.#lost.stop();
  }

  #isAlone(): boolean {
    return this.#agent?.aloneSinceMs() !== undefined;
  }

  #runs({ id, nodeId }: NetworkMember): boolean | undefined {
    if (nodeId === this.#options.nodeId) return this.#ownRuns(id);
    return this.#notices.get(nodeId)?.get(hashOfTask(id));
  }

  #ownRuns(taskId: string): boolean | undefined {
    return this.#ending.has(taskId) ? false : this.#ownTasks.get(taskId);
  }

  #taskChanged(taskId: string): void {
    if (this.#members.get(taskId) === undefined) return;
    this.#members.refresh([taskId]);
    this.#publisher.changed();
  }

  #nodeChanged({ type, member: { name: nodeId, meta } }: MemberEvent): void {
    // The stored networks may list hosts that are dead by now. The agent counts as isolated only
    // later.
    if (this.#isSearching) this.#lost.setIsolated(true);
    this.#isSearching = false;
    if (type === "leave") this.#lost.left(nodeId);
    if (type === "update") this.#publisher.recordSender(nodeId);
    if ((type === "join" || type === "update") && !isStartingNotice(meta)) {
      const notice = decodeNotice(meta);
      if (notice.size > 0) this.#notices.set(nodeId, notice);
      else this.#notices.delete(nodeId);
      this.#members.refresh(Array.from(this.#options.members.ofNode(nodeId), ({ id }) => id));
      this.#pruneNotices();
    }
    // After the notice, so that a node that returns gets no traffic for its ended tasks.
    this.#reachability.nodeChanged(nodeId);
  }

  /**
   * Drops the notices of nodes that neither gossip nor the managers know. Runs only when the
   * notices have doubled, so that the mean cost of a gossip event is constant.
   */
  #pruneNotices(): void {
    if (this.#notices.size <= 2 * this.#keptNotices) return;
    const { members, gossip } = this.#options;
    for (const nodeId of this.#notices.keys()) {
      const isKnown = members.hasNode(nodeId) || gossip.member(nodeId) !== undefined;
      if (!isKnown) this.#notices.delete(nodeId);
    }
    this.#keptNotices = this.#notices.size;
  }
}
