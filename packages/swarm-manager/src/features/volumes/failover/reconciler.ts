import {
  type Transaction,
  type View,
  type Volume,
  type VolumeLease,
  volumeNamed,
} from "@waggle/swarm-state";
import { ControlError } from "../../../errors.ts";
import type { LeaderReconciler } from "../../../loop/reconcilers.ts";
import { failoverObstacleOf } from "../../../planner/failover/obstacles.ts";
import { consistencyGroupOf, volumesOf } from "../../../planner/volumes/consumers.ts";
import { hasFence, isBeingReplaced } from "../../../rules/failover.ts";
import { durationText } from "../../../rules/format.ts";
import { isNodeLost } from "../../../rules/volume-advice.ts";
import type { VolumeHistory } from "../api.ts";
import { beginFailover } from "./begin.ts";
import { fetchHistory } from "../history.ts";
import { LeaseContacts } from "./contacts.ts";
import type { LeaseContext } from "./exchange.ts";
import { createLeaseReconciler } from "./lease-reconciler.ts";
import { writeLease } from "./lease-state.ts";
import { REBOOT_SILENCE_MS } from "./limits.ts";

/** The interval at which the leader considers the failover of a volume whose node is down. */
const FAILOVER_CHECK_MS = 500;

/** The next step for the leases of a group whose node is down. */
interface Step {
  readonly group: readonly Volume[];
  readonly change: Partial<Pick<VolumeLease, "state" | "problem">>;
  readonly failsOver?: boolean;
}

/** Creates the two reconcilers of automatic failover, which share what the nodes report. */
export function createFailoverReconcilers(context: LeaseContext): LeaderReconciler[] {
  const { leases: port } = context;
  if (port === undefined) return [];
  const contacts = new LeaseContacts(port.monotonic);
  return [
    createLeaseReconciler(context, port, contacts),
    createFailoverReconciler(context, contacts),
  ];
}

/**
 * Revokes the leases of lost nodes, and begins the failover when they have run out. A key is the
 * name of a volume.
 */
function createFailoverReconciler(
  context: LeaseContext,
  contacts: LeaseContacts,
): LeaderReconciler {
  const { store, clock, newId } = context;

  async function reconcile(name: string): Promise<number | undefined> {
    const planned = nextStep(store.view(), name, contacts, clock.now());
    if (planned === undefined) return undefined;
    const history = planned.failsOver ? await fetchHistory(context, store.view(), name) : undefined;
    if (history !== undefined) requireRecordedCopy(store.view(), name, history);
    await store.update((tx) => {
      // The holder may have reported meanwhile.
      const step = nextStep(tx, name, contacts, tx.nowMs);
      if (step === undefined || step.failsOver !== planned.failsOver) return;
      writeStep(tx, step);
      if (history) beginFailover(tx, { name }, { history, newId, fencedAtMs: tx.nowMs });
    });
    return clock.now() + FAILOVER_CHECK_MS;
  }

  const namesOf = (volumes: Iterable<Volume>): string[] =>
    [...volumes].filter(hasFence).map(({ name }) => name);
  return {
    name: "failovers",
    describe: (name) => `fail volume ${name} over to its standby copy`,
    concerns: (name, { services }, view) =>
      services.some((each) => volumesOf(view, each).includes(name)),
    allKeys: (view) => namesOf(view.listBy("volume", "state", "standby")),
    keysOf: ({ object }, view) => {
      if (object.kind === "node") return namesOf(view.listBy("volume", "node", object.id));
      return object.kind === "volume" ? namesOf([object]) : [];
    },
    reconcile,
  };
}

/** Only the node of the copy knows which revision has run on it. */
function requireRecordedCopy(view: View, name: string, { entries, warnings }: VolumeHistory): void {
  const { storeId } = volumeNamed(view, name)?.standby?.copy ?? {};
  if (warnings.length === 0 || entries.some((entry) => entry.storeId === storeId)) return;
  throw new ControlError("unavailable", warnings.join(" "));
}

function nextStep(
  view: View,
  name: string,
  contacts: LeaseContacts,
  nowMs: number,
): Step | undefined {
  const volume = volumeNamed(view, name);
  if (volume === undefined || !hasFence(volume) || !isNodeLost(view, volume.nodeId)) {
    return undefined;
  }
  // A user's command has decided already, and only waits for the fence.
  const isManual = isBeingReplaced(volume);
  const group = isManual
    ? [volume]
    : consistencyGroupOf(view, volume).filter((each) => each.isCreated);
  const wait = (problem?: string): Step => ({ group, change: { problem } });
  if (!group.every(hasFence)) return wait("Not all volumes of its services have a lease.");
  const silences = group.flatMap(
    ({ nodeId, standby }) => (standby?.lease && contacts.silenceOf(nodeId, standby.lease)) ?? [],
  );
  if (silences.length < group.length) {
    return wait("The leader does not reach the node of its copy.");
  }

  // Until the leader's last renewal, the lease shows that the copy was fresh enough.
  const lostAtMs = nowMs - Math.min(...silences.map(({ sinceRenewalMs }) => sinceRenewalMs));
  const obstacle = isManual ? undefined : failoverObstacleOf(view, volume, lostAtMs);
  if (obstacle !== undefined) return wait(obstacle.text);
  if (group.every(({ standby }) => standby?.lease?.state === "revoked")) {
    if (!silences.every(({ hasRunOut }) => hasRunOut)) return wait();
    return { group, change: { state: "expired", problem: undefined }, failsOver: !isManual };
  }
  if (isManual || silences.every(({ isOverdue }) => isOverdue)) {
    return { group, change: { state: "revoked", problem: undefined } };
  }
  if (silences.some(({ reachesOnlyStandby }) => reachesOnlyStandby)) {
    return wait("Its node still reaches the node of its copy, and may be serving.");
  }
  return silences.some(({ mayBeRebooting }) => mayBeRebooting)
    ? wait(`Its machine may be rebooting, and has ${durationText(REBOOT_SILENCE_MS)} to return.`)
    : wait();
}

function writeStep(tx: Transaction, { group, change }: Step): void {
  for (const volume of group) {
    const lease = volume.standby?.lease;
    if (lease !== undefined) writeLease(tx, volume, { ...lease, ...change });
  }
}
