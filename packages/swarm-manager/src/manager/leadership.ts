import type { NodeMonitor } from "../liveness/node-monitor.ts";
import type { Logger } from "../logger.ts";
import { createPlannerLoop } from "../loop/planner-loop.ts";
import {
  type FailingWork,
  type LeaderReconciler,
  type RunningReconcilers,
  startReconcilers,
  type WorkSelection,
} from "../loop/reconcilers.ts";
import { initialiseCluster } from "../membership/initialise-cluster.ts";
import { setManagerMembership } from "../membership/joining.ts";
import type { PeerDirectory } from "../membership/peer-directory.ts";
import { createPlanners } from "../planner/create-planners.ts";
import type { SteadyClock } from "../steady-clock.ts";
import type { ManagerOptions } from "./options.ts";

/** Options of {@link createLeadership}. */
export interface LeadershipOptions extends Pick<
  ManagerOptions,
  "self" | "store" | "availability" | "hostname" | "newCluster" | "newId" | "onPlannerRun"
> {
  readonly monitor: NodeMonitor;
  /** Called at the beginning of each leadership. */
  readonly createReconcilers: () => readonly LeaderReconciler[];
  readonly peers: Pick<PeerDirectory, "all">;
  readonly clock: SteadyClock;
  readonly logger: Logger;
}

/**
 * Starts and stops the services that run only on the leader. They get everything from the state,
 * nothing from earlier leaders.
 */
export interface Leadership {
  begin(): void;
  end(): void;
  isRecovering(): boolean;
  /** Lists the failing background work. Empty unless this manager is the leader. */
  failingWork(selection?: WorkSelection): readonly FailingWork[];
}

export function createLeadership(options: LeadershipOptions): Leadership {
  const { store, monitor, createReconcilers, newId, clock, logger } = options;
  const planners = createPlannerLoop({
    store,
    planners: createPlanners({ newId }),
    clock,
    logger,
    onRun: options.onPlannerRun,
  });
  let reconcilers: RunningReconcilers | undefined;
  return {
    begin: () => {
      if (reconcilers !== undefined) return;
      clock.advanceTo(store.latestMs);
      store.startLeading({ now: () => clock.now() });
      monitor.start();
      planners.start();
      reconcilers = startReconcilers(createReconcilers(), options);
      repairState(options).catch((error: unknown) => {
        logger.warn(
          { error },
          "could not repair the state after an interrupted write; the next leader tries again",
        );
      });
    },
    end: () => {
      if (reconcilers === undefined) return;
      reconcilers.stop();
      reconcilers = undefined;
      monitor.stop();
      store.stopLeading();
      void planners.stop();
    },
    isRecovering: () => monitor.isRecovering(),
    failingWork: (selection) => reconcilers?.failingWork(selection) ?? [],
  };
}

/**
 * Repeats writes that a crash may have interrupted: the first objects of a swarm, and the
 * membership of a new manager. Records the address of this manager if it changed.
 */
async function repairState(options: LeadershipOptions): Promise<void> {
  const { store, self, availability = "active", hostname, newCluster, peers, newId } = options;
  if (store.view().count("cluster") === 0) {
    const { nodeId: id, raftId, address } = self;
    const node = { id, raftId, address, availability, hostname };
    await initialiseCluster(store, { ...newCluster, node, newId });
    return;
  }
  const own = store.view().get("node", self.nodeId)?.manager;
  // This manager was started at another address, such as on another machine.
  if (own !== undefined && own.address !== self.address) {
    await setManagerMembership(store, self.nodeId, { ...own, address: self.address });
  }
  for (const { nodeId, raftId, address } of peers.all()) {
    const node = store.view().get("node", nodeId);
    if (node === undefined || node.manager !== undefined || node.spec.role !== "manager") continue;
    await setManagerMembership(store, nodeId, { raftId, address });
  }
}
