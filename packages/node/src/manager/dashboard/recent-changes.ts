import type { EventHistory, SwarmEvent } from "@waggle/engine-api";
import type { Caller } from "@waggle/swarm-state";
import { RECENT_CHANGES_MAX } from "./limits.ts";
import type { ChangeRow } from "./protocol.ts";

const DONE: Readonly<Record<string, string>> = {
  create: "created",
  update: "changed",
  remove: "removed",
};
const AVAILABILITIES: Readonly<Record<string, string>> = {
  active: "active",
  drain: "drained",
  pause: "paused",
};
const UPDATES: Readonly<Record<string, string>> = {
  updating: "is being updated",
  paused: "has a paused update",
  rollback_started: "is being rolled back",
  rollback_paused: "has a paused rollback",
};
const FAILOVERS: Readonly<Record<string, string>> = {
  started: "is failing over to its standby copy",
  completed: "has failed over to its standby copy",
  failed: "could not fail over",
};

/**
 * Formats the swarm's events for one page. Task events are omitted, because the page derives them
 * from its rows.
 */
export class RecentChanges {
  readonly #history: Pick<EventHistory, "after" | "visibleTo">;
  readonly #caller: Caller | undefined;
  #readUntilUs = 0;

  constructor(history: Pick<EventHistory, "after" | "visibleTo">, caller?: Caller) {
    this.#caller = caller;
    this.#history = history;
  }

  /** The last changes since the call before, oldest first. */
  read(): ChangeRow[] {
    const events = this.#history.after(this.#readUntilUs, { tasks: false, others: true }, Infinity);
    this.#readUntilUs = events.at(-1)?.timeUs ?? this.#readUntilUs;
    const changes: ChangeRow[] = [];
    for (const event of events.toReversed()) {
      const text = textOf(event);
      if (text === undefined || !this.#history.visibleTo(this.#caller, event)) continue;
      const { timeUs, type: kind, id, attributes } = event;
      const { user, state, failed, "state.new": node, "updatestate.new": update } = attributes;
      const isProblem =
        state === "failed" ||
        failed !== undefined ||
        event.action === "failover" ||
        node === "down" ||
        update?.endsWith("paused") === true;
      if (changes.unshift({ timeUs, text, user, kind, id, isProblem }) === RECENT_CHANGES_MAX) {
        break;
      }
    }
    return changes;
  }
}

function textOf({ type, action, attributes }: SwarmEvent): string | undefined {
  const { name = "", user } = attributes;
  if (action === "failover") return `Volume ${name} ${FAILOVERS[attributes["state"] ?? ""]}`;
  const done = DONE[action];
  if (done === undefined) {
    return action === "exec"
      ? `A command ran in ${attributes["task.name"]?.replace(/\.\w+$/, "")}`
      : undefined;
  }
  if (type === "stack" && action !== "remove") return `${name}: ${deploymentText(attributes)}`;
  if (type === "variables") return `${name}: the stored variables were changed`;
  if (type === "node" && action === "create") return undefined;
  const subject = type === "service" || type === "node" ? name : `The ${type} ${name}`;
  const change = changeText(attributes);
  if (change !== undefined) return `${subject} ${change}`;
  // Hide routine events: the managers constantly update objects, and create a stack's networks,
  // secrets and configs.
  const matters =
    user !== undefined || (action !== "update" && ["service", "node", "stack"].includes(type));
  return matters ? `${subject} was ${done}` : undefined;
}

function deploymentText({ revision, state, rollbackto, failed }: SwarmEvent["attributes"]): string {
  if (failed !== undefined) return `revision ${failed} failed, and is being rolled back`;
  if (state === "failed") return `revision ${revision} failed`;
  if (state === "deployed") return `revision ${revision} is deployed`;
  return rollbackto === undefined
    ? `deploying revision ${revision}`
    : `rolling back to revision ${rollbackto}`;
}

function changeText(attributes: SwarmEvent["attributes"]): string | undefined {
  const now = (name: string): string => attributes[`${name}.new`] ?? "";
  if (now("replicas") !== "") return `was scaled to ${now("replicas")}`;
  if (now("availability") !== "") return `is ${AVAILABILITIES[now("availability")]}`;
  if (now("role") !== "") return `is a ${now("role")}`;
  if (["ready", "down"].includes(now("state"))) return `is ${now("state")}`;
  return UPDATES[now("updatestate")];
}
