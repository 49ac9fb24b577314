import { list, optional, record, variants } from "../../helpers/schema/composites.ts";
import { flag, integer, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Fields, Schema } from "../../helpers/schema/schema.ts";
import { DIGEST_BUCKETS_MAX, SESSION_ITEMS_MAX } from "../limits.ts";
import { count, longText, objectId, shortText } from "../objects/fields.ts";
import type { ObjectMeta } from "../objects/meta.ts";
import { nodeDescriptionSchema } from "../objects/node.ts";
import { type Task, taskSchema, taskStatusSchema } from "../objects/task.ts";
import { dependencySchema, memberStateSchema } from "./dependencies.ts";
import type {
  AgentMessage,
  Assignments,
  AssignmentsComplete,
  AssignmentsIncremental,
  DescriptionReport,
  DispatcherMessage,
  ManagerPeer,
  ManagersChanged,
  SessionAccepted,
  SessionBye,
  SessionHello,
  SessionRefused,
  StaleBuckets,
  StatusAcknowledged,
  StatusReport,
  TrustChanged,
} from "./messages.ts";
import { trustSchema } from "./trust.ts";

const peers = list(
  record<ManagerPeer>({ nodeId: objectId, address: shortText }),
  SESSION_ITEMS_MAX,
);

/** Objects in messages come from the store, so they must have a version and times. */
const storedMeta = record<ObjectMeta>({
  id: objectId,
  version: count,
  specIndex: optional(count),
  createdAtMs: number(),
  updatedAtMs: number(),
});

const storedTask: Schema<Task> = {
  ...taskSchema,
  check: (value, path) => {
    taskSchema.check(value, path);
    storedMeta.check(value, path);
  },
};

const staleBuckets = record<StaleBuckets>({
  count: integer(1, DIGEST_BUCKETS_MAX),
  indexes: list(count, DIGEST_BUCKETS_MAX),
});

const assignmentFields = {
  type: oneOf(["assignments"]),
  tasks: list(storedTask, SESSION_ITEMS_MAX),
  dependencies: optional(list(dependencySchema, SESSION_ITEMS_MAX)),
} satisfies Partial<Fields<Assignments>>;

export const agentMessageSchema: Schema<AgentMessage> = variants<AgentMessage, "type">("type", {
  hello: {
    schema: record<SessionHello>({
      type: oneOf(["hello"]),
      nodeId: objectId,
      description: nodeDescriptionSchema,
      offersHeartbeats: optional(flag),
      networkDigest: optional(longText),
      readsMemberStates: optional(flag),
      readsShortMembers: optional(flag),
    }),
  },
  status: {
    schema: record<StatusReport>({
      type: oneOf(["status"]),
      sequence: count,
      heartbeat: optional(flag),
      statuses: list(
        record<StatusReport["statuses"][number]>({ taskId: objectId, status: taskStatusSchema }),
        SESSION_ITEMS_MAX,
      ),
    }),
  },
  description: {
    schema: record<DescriptionReport>({
      type: oneOf(["description"]),
      description: nodeDescriptionSchema,
    }),
  },
  bye: { schema: record<SessionBye>({ type: oneOf(["bye"]) }) },
});

export const dispatcherMessageSchema: Schema<DispatcherMessage> = variants<
  DispatcherMessage,
  "type"
>("type", {
  accepted: {
    schema: record<SessionAccepted>({
      type: oneOf(["accepted"]),
      sessionId: shortText,
      index: optional(count),
      managers: peers,
      wantsHeartbeats: optional(flag),
    }),
  },
  refused: {
    schema: record<SessionRefused>({ type: oneOf(["refused"]), fatal: flag, reason: longText }),
  },
  assignments: {
    schema: variants<Assignments, "mode">("mode", {
      complete: {
        schema: record<AssignmentsComplete>({
          ...assignmentFields,
          mode: oneOf(["complete"]),
          more: optional(flag),
          staleBuckets: optional(staleBuckets),
        }),
      },
      incremental: {
        schema: record<AssignmentsIncremental>({
          ...assignmentFields,
          mode: oneOf(["incremental"]),
          removedTaskIds: list(objectId, SESSION_ITEMS_MAX),
          memberStates: optional(list(memberStateSchema, SESSION_ITEMS_MAX)),
          removedDependencies: optional(list(shortText, SESSION_ITEMS_MAX)),
        }),
      },
    }),
  },
  "status-acknowledged": {
    schema: record<StatusAcknowledged>({
      type: oneOf(["status-acknowledged"]),
      sequence: count,
      heartbeat: optional(flag),
    }),
  },
  trust: { schema: record<TrustChanged>({ type: oneOf(["trust"]), trust: trustSchema }) },
  managers: {
    schema: record<ManagersChanged>({ type: oneOf(["managers"]), managers: peers }),
  },
});
