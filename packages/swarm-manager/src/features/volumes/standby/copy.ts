import { TaskAccessError, type Volume, type VolumeStandby } from "@waggle/swarm-state";
import { copyVolumes } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { requireObject } from "../../../require.ts";
import { STANDBY_COMPARE_MS, STANDBY_SILENCE_MS } from "../limits.ts";
import { failed } from "../moving.ts";
import { ask, chooseTarget, requireCopies, type Turn } from "./choose.ts";
import { copiedOf, pinsOf, withStandby } from "./fields.ts";
import { isTaken } from "./group.ts";

/** Changes the standby of all volumes in one write. Returns false if a pin has changed, or a move has begun. */
export function writeStandbys(
  { store, group: { volumes } }: Turn,
  changeOf: (volume: Volume) => VolumeStandby,
): Promise<boolean> {
  return store.update((tx) => {
    const stored = volumes.flatMap(({ id }) => tx.get("volume", id) ?? []);
    if (pinsOf(stored) !== pinsOf(volumes) || stored.some(isTaken)) return false;
    for (const volume of stored) {
      const next = withStandby(volume, changeOf(volume));
      if (!deepEqual(next, volume)) tx.update(next);
    }
    return true;
  });
}

/** Records which stores have vanished. Returns whether all that answer are whole. */
export async function checkStores(turn: Turn): Promise<boolean> {
  let isWhole = true;
  const copies = turn.group.volumes.flatMap(({ standby }) => standby?.copy ?? []);
  for (const [storeId, nodeId] of new Map(copies.map((copy) => [copy.storeId, copy.nodeId]))) {
    const node = turn.store.view().get("node", nodeId);
    if (node?.status.state !== "ready") continue;
    const answer = await ask(
      turn,
      node,
      async ({ copies }) => copies && { found: await copies.inspect(storeId) },
    ).catch(() => undefined);
    if (answer === undefined) continue;
    const isLost = answer.found === undefined || undefined;
    isWhole &&= !isLost && answer.found?.damage === undefined;
    await writeStandbys(turn, ({ standby: { copy } = {} }) =>
      copy?.storeId === storeId ? { copy: { ...copy, isLost } } : {},
    );
  }
  return isWhole;
}

/** Makes one copy of the group, and records it. `first` is one of its created volumes. @throws Hindrance, TaskAccessError */
export async function copyGroup(
  turn: Turn,
  first: Volume,
  maxPauseMs: number,
  avoided: Set<string>,
): Promise<void> {
  const { store, clock, ended } = turn;
  const startMs = clock.now();
  const home = requireObject(store.view(), "node", first.nodeId);
  await requireCopies(turn, home);
  const target = await chooseTarget(turn, first, avoided);
  if (!(await writeStandbys(turn, () => ({ target })))) return;
  const { nodeId, storeId } = target;
  const node = requireObject(store.view(), "node", nodeId);
  await requireCopies(turn, node);
  const [source, receiver] = [home, node].map((each) => turn.open(each, ended.signal).copies);
  if (source === undefined || receiver === undefined)
    throw failed("this manager cannot copy volumes");
  const last = first.standby?.copy?.storeId === storeId ? first.standby.copy : undefined;
  const isThorough = last === undefined || last.atMs - last.comparedAtMs >= STANDBY_COMPARE_MS;
  const names = turn.group.created.map(({ name }) => name);
  const known = copiedOf(turn.group.created);
  // Nothing is sent in the pause.
  const silenceMs = STANDBY_SILENCE_MS + maxPauseMs;
  const silent = new TaskAccessError("unavailable", `no progress for ${silenceMs / 1_000} s`);
  const watch = (): (() => void) => clock.setTimer(silenceMs, () => ended.abort(silent));
  let [sentBytes, unwatch] = [0, watch()];
  const { ageMs, pauseMs, bytes, volumes } = await copyVolumes(
    { source, target: receiver },
    { storeId, names, maxPauseMs, isTemporary: false, isThorough, known },
    (sent) => {
      sentBytes += sent;
      unwatch();
      unwatch = watch();
    },
  )
    .catch((error: unknown) => {
      throw ended.signal.reason === silent ? silent : error;
    })
    .finally(() => unwatch());
  const endMs = clock.now();
  const times = {
    atMs: endMs - ageMs,
    pauseMs,
    tookMs: endMs - startMs,
    comparedAtMs: isThorough ? endMs : last.comparedAtMs,
  };
  const copy = { nodeId, storeId, sentBytes, bytes, ...times };
  await writeStandbys(turn, ({ name, sinceMs }) => {
    const { identity } = volumes.find((each) => each.name === name) ?? {};
    if (identity === undefined) return { problem: undefined };
    return { problem: undefined, copy: { ...copy, source: { sinceMs, identity } } };
  });
}
