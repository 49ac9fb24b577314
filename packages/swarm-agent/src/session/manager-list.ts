import type { ManagerPeer } from "@waggle/swarm-state";
import { MANAGERS_MAX } from "../limits.ts";

/** The known managers, and which of them failed recently. */
export interface ManagerList {
  current(): readonly ManagerPeer[];
  /**
   * Replaces the list by one that a manager sent. An empty one is ignored. Returns whether the list
   * changed.
   */
  replace(managers: readonly ManagerPeer[]): boolean;
  /**
   * Returns a random manager that has not failed since the last success. If all have failed,
   * returns any of them.
   */
  pick(random: () => number): ManagerPeer | undefined;
  /** Whether `pick` has a manager that has not failed yet. */
  hasUntried(): boolean;
  failed(manager: ManagerPeer): void;
  succeeded(): void;
}

export function createManagerList(initial: () => readonly ManagerPeer[]): ManagerList {
  let learnt: readonly ManagerPeer[] = [];
  const failed = new Set<string>();
  // Read the initial list each time, because the user may have corrected it.
  const known = (): readonly ManagerPeer[] => (learnt.length > 0 ? learnt : bounded(initial()));
  return {
    current: known,
    replace: (managers) => {
      const next = bounded(managers);
      if (next.length === 0 || sameManagers(next, learnt)) return false;
      learnt = next;
      return true;
    },
    pick: (random) => {
      let candidates = known().filter((manager) => !failed.has(keyOf(manager)));
      if (candidates.length === 0) {
        failed.clear();
        candidates = withInitial(known(), bounded(initial()));
      }
      return candidates[Math.min(Math.floor(random() * candidates.length), candidates.length - 1)];
    },
    hasUntried: () => known().some((manager) => !failed.has(keyOf(manager))),
    failed: (manager) => {
      failed.add(keyOf(manager));
    },
    succeeded: () => failed.clear(),
  };
}

function keyOf(manager: ManagerPeer): string {
  return `${manager.nodeId} ${manager.address}`;
}

function bounded(managers: readonly ManagerPeer[]): readonly ManagerPeer[] {
  return managers.slice(0, MANAGERS_MAX);
}

function sameManagers(a: readonly ManagerPeer[], b: readonly ManagerPeer[]): boolean {
  const keys = new Set(a.map(keyOf));
  return a.length === b.length && b.every((manager) => keys.has(keyOf(manager)));
}

function withInitial(
  learnt: readonly ManagerPeer[],
  initial: readonly ManagerPeer[],
): ManagerPeer[] {
  const keys = new Set(learnt.map((manager) => manager.address));
  return [...learnt, ...initial.filter((manager) => !keys.has(manager.address))];
}
