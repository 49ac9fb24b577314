import { createServer } from "@waggle/swarm-state/calls";
import {
  integer,
  list,
  nodeDescriptionSchema,
  oneOf,
  optional,
  record,
  type Schema,
  taskStatusSchema,
  text,
} from "@waggle/swarm-state/schema";
import { ControlError } from "../errors.ts";
import { requestId } from "../requests.ts";
import type {
  LateSessions,
  LeaderPort,
  ReportedStatus,
  SessionClosed,
  SessionOpened,
  SessionsAnnounced,
} from "./leader-port.ts";
import { ADDRESS_LENGTH_MAX, ANNOUNCED_SESSIONS_MAX, STATUS_BATCH_ITEMS_MAX } from "./limits.ts";

/** Name of a call from a dispatcher to the leader. */
export type LeaderCall = keyof LeaderPort;

/** The calls from dispatchers to the leader. */
export const DISPATCHER_CALLS: {
  readonly [K in LeaderCall]: { readonly request: Schema<Parameters<LeaderPort[K]>[0]> };
} = {
  reportStatuses: {
    request: record<Parameters<LeaderPort["reportStatuses"]>[0]>({
      statuses: list(
        record<ReportedStatus>({ nodeId: requestId, taskId: requestId, status: taskStatusSchema }),
        STATUS_BATCH_ITEMS_MAX,
      ),
    }),
  },
  sessionOpened: {
    request: record<SessionOpened>({
      managerId: requestId,
      nodeId: requestId,
      sessionId: requestId,
      description: nodeDescriptionSchema,
      address: text(ADDRESS_LENGTH_MAX),
    }),
  },
  sessionClosed: {
    request: record<SessionClosed>({
      managerId: requestId,
      nodeId: requestId,
      sessionId: requestId,
      reason: oneOf(["bye", "lost"]),
      silentMs: optional(integer(0)),
    }),
  },
  reportLateSessions: {
    request: record<LateSessions>({
      managerId: requestId,
      sessions: list(
        record<LateSessions["sessions"][number]>({
          nodeId: requestId,
          sessionId: requestId,
          silentMs: integer(0),
        }),
        ANNOUNCED_SESSIONS_MAX,
      ),
    }),
  },
  announceSessions: {
    request: record<SessionsAnnounced>({
      managerId: requestId,
      sessions: list(
        record<SessionsAnnounced["sessions"][number]>({ nodeId: requestId, sessionId: requestId }),
        ANNOUNCED_SESSIONS_MAX,
      ),
      stateVersion: integer(1),
    }),
  },
};

/** The names of all {@link LeaderCall}s. */
export const LEADER_CALLS: readonly LeaderCall[] = Object.keys(DISPATCHER_CALLS) as LeaderCall[];

/**
 * The leader service as seen from another manager. `call` sends a request to the current leader. If
 * it rejects with anything but a ControlError, the dispatcher retries.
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
    reportLateSessions: forward("reportLateSessions"),
  };
}

/**
 * Receives the calls of {@link createRemoteLeader}: checks method name and parameters, then calls
 * `service` synchronously, so that calls keep their order.
 * @throws ControlError `unimplemented`, `invalid-argument`, and errors of the service.
 */
export async function dispatchLeaderCall(
  service: LeaderPort,
  method: string,
  params: unknown,
): Promise<void> {
  await createServer(DISPATCHER_CALLS, service, ControlError)(method, params);
}
