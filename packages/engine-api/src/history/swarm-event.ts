import type {
  Change,
  Node,
  Schedule,
  Service,
  Stack,
  SwarmObject,
  Task,
  UserAction,
  Volume,
} from "@waggle/swarm-state";
import {
  hostnameOf,
  isOneOff,
  operationOf,
  replicaNumber,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import { EVENT_ERROR_LENGTH_MAX } from "../limits.ts";

type Attributes = Record<string, string>;

/**
 * An event of scope `swarm`. It refers to no object, so the history does not keep removed secrets
 * in memory.
 */
export interface SwarmEvent {
  /** Unix microseconds. */
  readonly timeUs: number;
  readonly type: string;
  readonly action: string;
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
  /** The object's stack, for access checks. It is not sent to clients. */
  readonly stack?: string | undefined;
  /** When the task of the event was created. It is not sent to clients either. */
  readonly taskCreatedAtMs?: number | undefined;
}

/** The types of events that come from the state. */
export const SWARM_EVENT_TYPES: readonly string[] = [
  "service",
  "node",
  "network",
  "secret",
  "config",
  "task",
  "stack",
  "user",
  "variables",
  "volume",
];

/** The event for a change of the state. `undefined` if the change has none. */
export function eventOf(change: Change, timeUs: number, user?: string): SwarmEvent | undefined {
  const { object } = change;
  if (object.kind === "volume") return failoverEventOf(change, timeUs, user);
  const attributes = attributesOf(object, change.type === "delete" ? undefined : change.previous);
  if (attributes === undefined) return undefined;
  const action = change.type === "delete" ? "remove" : change.type;
  if (user !== undefined) attributes["user"] = user;
  const { kind: type, id } = object;
  const taskCreatedAtMs = type === "task" ? object.createdAtMs : undefined;
  return { timeUs, type, action, id, attributes, stack: stackOf(object), taskCreatedAtMs };
}

function stackOf(object: SwarmObject): string | undefined {
  switch (object.kind) {
    case "task":
      return object.service.labels[STACK_LABEL];
    case "service":
    case "network":
    case "secret":
    case "config":
      return object.spec.labels[STACK_LABEL];
    case "stack":
    case "variables":
      return object.name;
    default:
      return undefined;
  }
}

/** The start and the end of a failover are the only events of a volume. */
function failoverEventOf(change: Change, timeUs: number, user?: string): SwarmEvent | undefined {
  if (change.type === "delete") return undefined;
  const [volume, before] = [change.object as Volume, change.previous as Volume | undefined];
  const moving = [volume, before].find((each) => each && operationOf(each)?.type === "failover");
  const operation = moving && operationOf(moving);
  if (moving?.move === undefined || operation?.type !== "failover") return undefined;
  if (before?.move?.id === volume.move?.id) return undefined;
  const hasArrived = volume.sinceMs !== moving.sinceMs;
  const attributes = {
    name: volume.name,
    state: moving === volume ? "started" : hasArrived ? "completed" : "failed",
    automatic: String(operation.fencedAtMs !== undefined),
    "from.id": moving.nodeId,
    "node.id": moving.move.toNodeId,
    copytime: new Date(operation.atMs).toISOString(),
    ...(user !== undefined && { user }),
  };
  return {
    timeUs,
    type: "volume",
    action: "failover",
    id: volume.name,
    attributes,
    stack: volume.owner,
  };
}

/** The event for what a user did without a change of the state. */
export function eventOfAction(
  { name, attributes }: UserAction,
  timeUs: number,
  user: string,
): SwarmEvent {
  return { timeUs, type: "user", action: name, id: user, attributes: { ...attributes, user } };
}

/** One line in Docker's format. */
export function writeEvent({ timeUs, type, action, id, attributes }: SwarmEvent): string {
  const head = JSON.stringify({
    Type: type,
    Action: action,
    Actor: { ID: id, Attributes: attributes },
    scope: "swarm",
    time: Math.floor(timeUs / 1e6),
  });
  // Nanoseconds are too large for a number.
  return `${head.slice(0, -1)},"timeNano":${BigInt(timeUs) * 1_000n}}\n`;
}

function attributesOf(object: SwarmObject, before?: SwarmObject): Attributes | undefined {
  switch (object.kind) {
    case "task":
      return taskAttributes(object, before as Task | undefined);
    case "service":
      // Emit no events for updates of a one-off command: its client renews it every few seconds.
      if (before !== undefined && isOneOff(object.spec)) return undefined;
      return serviceAttributes(object, before as Service | undefined);
    case "node":
      return nodeAttributes(object, before as Node | undefined);
    case "network":
    case "secret":
    case "config":
      return { name: object.spec.name };
    case "stack":
      return stackAttributes(object, before as Stack | undefined);
    case "user":
      return { name: object.name, role: object.role };
    case "variables":
      return { name: object.name };
    default:
      return undefined;
  }
}

function serviceAttributes(service: Service, before: Service | undefined): Attributes {
  const attributes = { name: service.spec.name };
  if (before === undefined) return attributes;
  const pair = (name: string, read: (of: Service) => string | undefined): Attributes =>
    changed(name, read(before), read(service));
  return {
    ...attributes,
    ...pair("image", ({ spec }) => spec.task.container.image),
    ...pair("replicas", ({ spec: { mode } }) =>
      mode.type === "replicated" ? String(mode.replicas) : undefined,
    ),
    ...pair("updatestate", ({ updateStatus }) => updateStatus?.state.replace("-", "_")),
    ...scheduleAttributes(service.schedule, before.schedule),
  };
}

/**
 * Returns the event attributes for a schedule. One change can end a run, skip scheduled
 * occurrences, and start the next run.
 */
function scheduleAttributes(
  schedule: Schedule | undefined,
  before: Schedule | undefined,
): Attributes {
  const attributes: Attributes = {};
  if (schedule === undefined || before === undefined) return attributes;
  const [last, lastBefore] = [schedule.runs.at(-1), before.runs.at(-1)];
  if (last !== undefined && last.iteration !== lastBefore?.iteration) {
    attributes["run.started"] = String(last.iteration);
  }
  const ended = schedule.runs.find(({ iteration }) => iteration === lastBefore?.iteration);
  if (ended !== undefined && ended.state !== lastBefore?.state) {
    attributes["run.ended"] = String(ended.iteration);
    attributes["run.result"] = ended.state;
  }
  const skipped = schedule.skipped.at(-1);
  if (skipped !== undefined && skipped.toMs !== before.skipped.at(-1)?.toMs) {
    attributes["run.skipped"] = skipped.reason;
  }
  return attributes;
}

/**
 * Only the start and the end of a deployment are events. A failed one ends in the entry that starts
 * its rollback.
 */
function stackAttributes(
  { name, deployment, history }: Stack,
  before: Stack | undefined,
): Attributes | undefined {
  const { number, state, rollbackTo } = deployment;
  if (before?.deployment.number === number && before.deployment.state === state) return undefined;
  const last = history.at(-1);
  const hasFailed =
    before?.deployment.state === "deploying" &&
    before.deployment.number === last?.number &&
    last.state === "failed";
  return {
    name,
    revision: String(number),
    state,
    ...(rollbackTo !== undefined && { rollbackto: String(rollbackTo) }),
    ...(hasFailed && { failed: String(last.number) }),
  };
}

function nodeAttributes(node: Node, before: Node | undefined): Attributes {
  const attributes = { name: hostnameOf(node) };
  if (before === undefined) return attributes;
  return {
    ...attributes,
    ...changed("availability", before.spec.availability, node.spec.availability),
    ...changed("desiredrole", before.spec.role, node.spec.role),
    ...changed("role", roleOf(before), roleOf(node)),
    ...changed("state", before.status.state, node.status.state),
  };
}

function roleOf({ manager }: Node): string {
  return manager === undefined ? "worker" : "manager";
}

function taskAttributes(task: Task, before: Task | undefined): Attributes | undefined {
  const { status, desiredState, nodeId } = task;
  const { localRestarts } = status;
  const isRestarted = localRestarts?.count !== before?.status.localRestarts?.count;
  const isSame =
    !isRestarted &&
    before?.status.state === status.state &&
    before.status.error === status.error &&
    before.desiredState === desiredState &&
    before.nodeId === nodeId;
  if (isSame) return undefined;
  const attributes: Attributes = {
    name: `${task.service.name}.${replicaNumber(task) ?? nodeId}.${task.id}`,
    "service.id": task.serviceId,
    "service.name": task.service.name,
  };
  if (nodeId !== "") attributes["node.id"] = nodeId;
  if (before === undefined) return attributes;
  // Written without `changed`, because this runs for most changes of the state.
  if (before.desiredState !== desiredState) {
    attributes["desiredstate.old"] = before.desiredState;
    attributes["desiredstate.new"] = desiredState;
  }
  if (before.status.state !== status.state) {
    attributes["state.old"] = before.status.state;
    attributes["state.new"] = status.state;
    const exitCode = status.container?.exitCode;
    if (exitCode !== undefined) attributes["exitcode"] = String(exitCode);
  }
  if (isRestarted && localRestarts !== undefined) {
    attributes["restarts"] = String(localRestarts.count);
    attributes["restarts.error"] = truncateForEvent(localRestarts.error);
  }
  if (status.error !== "") attributes["error"] = truncateForEvent(status.error);
  return attributes;
}

/** Docker's pair of attributes for a value that changed. An absent value has no attribute. */
function changed(name: string, old: string | undefined, now: string | undefined): Attributes {
  if (old === now) return {};
  return {
    ...(old === undefined ? {} : { [`${name}.old`]: old }),
    ...(now === undefined ? {} : { [`${name}.new`]: now }),
  };
}

/** Cuts a text for an event. */
export function truncateForEvent(text: string): string {
  if (text.length <= EVENT_ERROR_LENGTH_MAX) return text;
  // A slice would keep the whole text in memory.
  return Buffer.from(`${text.slice(0, EVENT_ERROR_LENGTH_MAX - 1)}…`).toString();
}
