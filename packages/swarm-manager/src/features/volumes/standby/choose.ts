import type { Node, Volume, VolumeAccess, VolumeStandby } from "@waggle/swarm-state";
import { withDeadline } from "@waggle/swarm-state/internal";
import { isAvailable } from "../../../planner/task-facts.ts";
import { requireObject } from "../../../require.ts";
import { namedNode } from "../../../rules/words.ts";
import type { MoveContext } from "../attempt.ts";
import { STANDBY_ASK_MS_MAX, STANDBY_CANDIDATES_MAX, STANDBY_REPLACE_MS } from "../limits.ts";
import { offersCopies } from "../transfer.ts";
import { pinsOf } from "./fields.ts";
import { type Group, suits } from "./group.ts";

type Target = NonNullable<VolumeStandby["target"]>;

/** Keeps a copy from beginning, so no task was paused. The message is for users. */
export class Hindrance extends Error {}

/** What one turn of the work for a group needs. */
export interface Turn extends MoveContext {
  readonly newId: () => string;
  readonly group: Group;
  readonly ended: AbortController;
}

/** Calls a node, with a deadline. */
export function ask<T>(
  { clock, open, ended }: Turn,
  node: Node,
  call: (access: VolumeAccess) => Promise<T>,
): Promise<T> {
  return withDeadline(
    clock,
    STANDBY_ASK_MS_MAX,
    async (signal) => call(open(node, signal)),
    ended.signal,
  );
}

/** @throws Hindrance, TaskAccessError */
export async function requireCopies(turn: Turn, node: Node): Promise<void> {
  const subject = `Node ${namedNode(turn.store.view(), node.id).name}`;
  if (node.status.state === "down")
    throw new Hindrance(`${subject} is down. Start it, or remove it.`);
  const obstacle = offersCopies(node)
    ? await ask(turn, node, async ({ files }) => files?.obstacle())
    : "it needs this release, and a running Docker Engine";
  if (obstacle !== undefined) throw new Hindrance(`${subject} cannot copy volumes: ${obstacle}.`);
}

/** The stored target, if it is for these pins and its node suits. */
export function presentTarget(
  { store, group }: Turn,
  { standby: { target } = {} }: Volume,
): Target | undefined {
  const node = store.view().get("node", target?.nodeId ?? "");
  return target?.pins === pinsOf(group.created) && node && suits(node, group) ? target : undefined;
}

/**
 * The present target, unless its node is full, lacks a program or has been away for long, and another node can take its place.
 * `avoided` collects such nodes. @throws Hindrance, TaskAccessError
 */
export async function chooseTarget(
  turn: Turn,
  volume: Volume,
  avoided: Set<string>,
): Promise<Target> {
  const target = presentTarget(turn, volume);
  if (target === undefined) return newTarget(turn, volume, [...avoided]);
  const { message = "", sinceMs = Infinity } = volume.standby?.problem ?? {};
  const node = requireObject(turn.store.view(), "node", target.nodeId);
  const isUnfit =
    message.includes(`node ${namedNode(turn.store.view(), node.id).name}: `) &&
    /no space|is full|cannot copy changes/i.test(message);
  const mayBeAway = turn.clock.now() - sinceMs >= STANDBY_REPLACE_MS;
  if (!isUnfit && !(mayBeAway && (await requireCopies(turn, node).then(() => false, Boolean))))
    return target;
  avoided.delete(node.id);
  const other = await newTarget(turn, volume, [...avoided.add(node.id)]).catch(() => target);
  return other.nodeId === target.nodeId ? target : other;
}

/** Prefers the nodes that have not failed, then managers, then nodes with few standbys. */
async function newTarget(
  turn: Turn,
  { name, nodeId }: Volume,
  avoided: readonly string[],
): Promise<Target> {
  const identityOn = async (node: Node): Promise<string> =>
    (await ask(turn, node, (access) => access.inspect(name)))?.identity ?? "";
  const identity = await identityOn(requireObject(turn.store.view(), "node", nodeId));
  const view = turn.store.view();
  const candidates = [...view.list("node")]
    .filter((node) => isAvailable(node) && offersCopies(node) && suits(node, turn.group))
    .sort(
      (a, b) =>
        avoided.indexOf(a.id) - avoided.indexOf(b.id) ||
        Number(b.spec.role === "manager") - Number(a.spec.role === "manager") ||
        view.countBy("volume", "standby", a.id) - view.countBy("volume", "standby", b.id),
    );
  let reason = "";
  for (const node of candidates.slice(0, STANDBY_CANDIDATES_MAX))
    try {
      await requireCopies(turn, node);
      if (identity === "" || (await identityOn(node)) !== identity)
        return { nodeId: node.id, storeId: turn.newId(), pins: pinsOf(turn.group.created) };
    } catch (error) {
      if (error instanceof Hindrance) reason = ` ${error.message}`;
    }
  throw new Hindrance(
    "No other node can keep the copy. It must be active, run this release as root with a Docker Engine of its own," +
      ` have room, and meet the constraints of the services.${reason}`,
  );
}
