import {
  type StandbyCopy,
  type StandbySettings,
  TaskAccessError,
  volumeNamed,
} from "@waggle/swarm-state";
import { deepEqual } from "../../../internal/deep-equal.ts";
import {
  MOVE_ERROR_CHARS_MAX,
  STANDBY_BACKOFF_MS_MAX,
  STANDBY_BACKOFF_MS_MIN,
  STANDBY_CHECK_MS,
  STANDBY_COMPARE_MS,
  STANDBY_RETRY_MS,
} from "../limits.ts";
import { Hindrance, presentTarget, type Turn } from "./choose.ts";
import { checkStores, copyGroup, writeStandbys } from "./copy.ts";
import { NO_STANDBY } from "./fields.ts";
import { failoverAdvice, isTurnedOff, whyNoSource } from "./group.ts";

/** What the leader remembers of a group. A new leader checks the store, and repeats a failed copy, at once. */
export interface Memory {
  checkAtMs: number;
  /** Holds while the settings and the store are those of the copy that has failed. */
  backoff?:
    | { readonly of: unknown; readonly untilMs: number; readonly delayMs: number }
    | undefined;
  readonly avoided: Set<string>;
}

/** Does what is due for the standby of a group. Returns the time of the next turn. */
export async function keepStandby(turn: Turn, memory: Memory): Promise<number> {
  const { store, clock, group, ended } = turn;
  const { settings, askedBy } = group;
  const off = group.volumes.filter(
    (volume) => !settings && isTurnedOff(store.view(), group, volume),
  );
  const wish = settings ? { settings, askedBy } : { settings, problem: undefined };
  await writeStandbys(turn, ({ id }) => (off.some((each) => each.id === id) ? NO_STANDBY : wish));
  const isCheckDue = memory.checkAtMs <= clock.now();
  const isWhole = !isCheckDue || (await checkStores(turn));
  if (isCheckDue) memory.checkAtMs = clock.now() + STANDBY_CHECK_MS;
  const [first] = group.created;
  if (settings === undefined || first === undefined) return memory.checkAtMs;
  const { copy, problem } = first.standby ?? {};
  const { storeId } = presentTarget(turn, first) ?? {};
  if (!deepEqual(memory.backoff?.of, [settings, storeId])) memory.backoff = undefined;
  try {
    const hindrance = whyNoSource(store.view(), group);
    if (hindrance !== undefined) throw new Hindrance(hindrance);
    const isDown = store.view().get("node", copy?.nodeId ?? "")?.status.state === "down";
    const isSound =
      copy && copy.storeId === storeId && isWhole && !copy.isLost && !isDown && !problem;
    const startMs = Math.max(
      isSound ? nextCopyAtMs(copy, settings) : 0,
      memory.backoff?.untilMs ?? 0,
    );
    if (startMs > clock.now()) return Math.min(startMs, memory.checkAtMs);
    await copyGroup(turn, first, settings.maxPauseMs, memory.avoided);
    memory.backoff = undefined;
  } catch (error) {
    // A move has begun, a pin has changed, or a node is down.
    if (ended.signal.aborted && !(ended.signal.reason instanceof TaskAccessError))
      return clock.now();
    if (!(error instanceof Hindrance || error instanceof TaskAccessError)) throw error;
    let message = error.message.slice(0, MOVE_ERROR_CHARS_MAX);
    if (error instanceof TaskAccessError) {
      const advice = error.code === "not-found" ? failoverAdvice(store.view(), first) : "";
      message = `The last attempt failed: ${message.replace(/\.$/, "")}.${advice}`;
      const delayMs = delayAfter(error, settings, memory.backoff?.delayMs ?? 0);
      const { target } = volumeNamed(store.view(), first.name)?.standby ?? {};
      memory.backoff = { of: [settings, target?.storeId], untilMs: clock.now() + delayMs, delayMs };
    }
    await writeStandbys(turn, ({ standby }) => ({
      problem: { message, sinceMs: standby?.problem?.sinceMs ?? clock.now() },
    }));
    return clock.now() + Math.min(settings.everyMs, STANDBY_RETRY_MS);
  }
  return clock.now();
}

/** The next copy must end in time, also if it takes twice as long. A comparison of all files takes longer, so it begins early. */
function nextCopyAtMs(
  { atMs, tookMs, comparedAtMs }: StandbyCopy,
  { everyMs }: StandbySettings,
): number {
  const earliestMs = atMs + everyMs / 4;
  if (atMs - comparedAtMs >= STANDBY_COMPARE_MS) return earliestMs;
  return Math.max(earliestMs, atMs + everyMs * 0.9 - 2 * tookMs);
}

function delayAfter(
  { code }: TaskAccessError,
  { everyMs }: StandbySettings,
  lastMs: number,
): number {
  const [leastMs, mostMs] =
    code === "unavailable"
      ? [Math.min(everyMs, STANDBY_RETRY_MS), STANDBY_CHECK_MS]
      : [STANDBY_BACKOFF_MS_MIN, Math.max(everyMs, STANDBY_BACKOFF_MS_MAX)];
  return Math.min(Math.max(leastMs, 2 * lastMs), mostMs);
}
