import {
  list,
  integer,
  nodeDescriptionSchema,
  oneOf,
  optional,
  record,
  taskStatusSchema,
  text,
} from "@waggle/swarm-state/schema";
import type { Schema } from "@waggle/swarm-state/schema";
import { ControlError } from "../errors.ts";
import { checkParameters, requestId } from "../requests.ts";
import type {
  LeaderPort,
  ReportedStatus,
  SessionClosed,
  SessionOpened,
  SessionsAnnounced,
} from "./leader-port.ts";
import { ADDRESS_LENGTH_MAX, ANNOUNCED_SESSIONS_MAX, STATUS_BATCH_ITEMS_MAX } from "./limits.ts";

/** Name of a call from a dispatcher to the leader. */
export type LeaderCall = keyof LeaderPort;

const REQUESTS: { readonly [K in LeaderCall]: Schema<Parameters<LeaderPort[K]>[0]> } = {
  reportStatuses: record<Parameters<LeaderPort["reportStatuses"]>[0]>({
    statuses: list(
      record<ReportedStatus>({ nodeId: requestId, taskId: requestId, status: taskStatusSchema }),
      STATUS_BATCH_ITEMS_MAX,
    ),
  }),
  sessionOpened: record<SessionOpened>({
    managerId: requestId,
    nodeId: requestId,
    sessionId: requestId,
    description: nodeDescriptionSchema,
    address: text(ADDRESS_LENGTH_MAX),
  }),
  sessionClosed: record<SessionClosed>({
    managerId: requestId,
    nodeId: requestId,
    sessionId: requestId,
    reason: oneOf(["bye", "lost"]),
  }),
  announceSessions: record<SessionsAnnounced>({
    managerId: requestId,
    sessions: list(
      record<SessionsAnnounced["sessions"][number]>({ nodeId: requestId, sessionId: requestId }),
      ANNOUNCED_SESSIONS_MAX,
    ),
    stateVersion: optional(integer(1)),
  }),
};

/** The names of all {@link LeaderCall}s. */
export const LEADER_CALLS: readonly LeaderCall[] = Object.keys(REQUESTS) as LeaderCall[];

export function isLeaderCall(method: string): method is LeaderCall {
  return Object.hasOwn(REQUESTS, method);
}

/**
 * The leader service as seen from another manager. `call` sends a request to the current leader. If it rejects with
 * anything but a ControlError, the dispatcher retries.
 */
export function createRemoteLeader(
  call: (method: LeaderCall, params: unknown) => Promise<unknown>,
): LeaderPort {
  const forward =
    (method: LeaderCall) =>
    async (params: unknown): Promise<void> => {
      await call(method, params);
    };
  return {
    reportStatuses: forward("reportStatuses"),
    sessionOpened: forward("sessionOpened"),
    sessionClosed: forward("sessionClosed"),
    announceSessions: forward("announceSessions"),
  };
}

/**
 * Receives the calls of {@link createRemoteLeader}: checks method name and parameters, then calls `service`
 * synchronously, so that calls keep their order.
 * @throws ControlError `unimplemented`, `invalid-argument`, and errors of the service.
 */
export async function dispatchLeaderCall(
  service: LeaderPort,
  method: string,
  params: unknown,
): Promise<void> {
  if (!isLeaderCall(method)) {
    throw new ControlError("unimplemented", `no such leader call: ${method.slice(0, 64)}`);
  }
  checkParameters(REQUESTS[method], method, params);
  const calls = service as Readonly<Record<LeaderCall, (request: never) => Promise<void>>>;
  await calls[method](params as never);
}
