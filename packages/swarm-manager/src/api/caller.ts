import type { Caller, UserAction, View } from "@waggle/swarm-state";
import { findArtifact } from "@waggle/swarm-state/internal";
import {
  actionSchema,
  callerSchema,
  digestSchema,
  optional,
  record,
  type Schema,
  text,
} from "@waggle/swarm-state/schema";
import { requireConfined, guardStore } from "../features/users/access/guard.ts";
import { isRestricted, permissionDenied, requireOwner } from "../rules/ownership.ts";
import { taskRule } from "../features/users/access/service-rules.ts";
import { ControlError } from "../errors.ts";
import { checkParameters, requestId } from "../requests.ts";
import { requireObject } from "../require.ts";
import type { ReadOptions } from "../control/api.ts";
import { NAME_LENGTH_MAX } from "../control/limits.ts";
import type { ControlContext, ReadMethods, WriteMethods } from "../control/method.ts";
import { hideInErrors, readVisible } from "./stack-users.ts";

/** A call of another method of the control API for an authenticated user. */
export interface CallerCall {
  readonly caller: Caller;
  readonly method: string;
  readonly request: unknown;
}

/** Reads on behalf of an authenticated user. */
export interface CallerReads {
  /**
   * Runs a read as the user. A plan fails wherever the user's write would. A user of some stacks
   * sees only those. Secrets in the result are not redacted.
   */
  readAs(call: CallerCall, options?: ReadOptions): Promise<unknown>;
}

/** Writes on behalf of an authenticated user. */
export interface CallerWrites {
  /**
   * Runs a write with the user's rights, and names the user in its log entries.
   * @throws ControlError `permission-denied`
   */
  writeAs(call: CallerCall): Promise<unknown>;
  /**
   * Writes an action of the user to the log, for events. With `taskId`, it is refused unless the
   * user may run commands in that task. Only for `writeAs`.
   */
  recordAction(request: {
    readonly action: UserAction;
    readonly taskId?: string | undefined;
  }): Promise<void>;
  /**
   * Lets the user's stacks use an image or bundle that the user has uploaded. Only for `writeAs`.
   */
  shareArtifact(request: { readonly digest: string }): Promise<void>;
}

type Methods<T> = () => Readonly<Record<string, T>>;

interface AnyWrite {
  readonly request: Schema<unknown>;
  readonly run: (context: ControlContext, request: never) => Promise<unknown>;
}

const checkedLater: Schema<unknown> = { check: () => undefined, read: (value) => value };

export function callerReads(
  reads: Methods<(view: View, request: never, context: ControlContext) => unknown>,
): ReadMethods<CallerReads> {
  return {
    readAs: (view, { caller, method, request }, context) =>
      readVisible({ method, read: methodOf(reads, method, context), request }, view, {
        ...context,
        caller,
      }),
  };
}

export function callerWrites(writes: Methods<AnyWrite>): WriteMethods<CallerWrites> {
  return {
    writeAs: {
      request: record<CallerCall>({
        caller: callerSchema,
        method: text(NAME_LENGTH_MAX),
        request: checkedLater,
      }),
      run: (context, { caller: { name, role, stacks }, method, request }) => {
        const write = methodOf(writes, method, context);
        checkParameters(write.request, method, request);
        // Copy only these fields: the other fields of a `User` must not be stored in a deployment.
        const caller = { name, role, stacks };
        const guarded = { ...context, caller, store: guardStore(context.store, caller) };
        return hideInErrors(guarded, request, () => write.run(guarded, request as never));
      },
    },
    recordAction: {
      request: record<Parameters<CallerWrites["recordAction"]>[0]>({
        action: actionSchema,
        taskId: optional(requestId),
      }),
      run: ({ store, caller }, { action, taskId }) =>
        store.update((tx) => {
          if (taskId !== undefined && isRestricted(caller)) requireTaskAccess(tx, caller, taskId);
          if (caller !== undefined) tx.attribute(caller.name, action);
        }),
    },
    shareArtifact: {
      request: record<{ readonly digest: string }>({ digest: digestSchema }),
      run: ({ store, caller }, { digest }) =>
        store.update((tx) => {
          const artifact = findArtifact(tx, digest);
          if (artifact === undefined || !isRestricted(caller)) return;
          tx.update({
            ...artifact,
            stacks: [...new Set([...(artifact.stacks ?? []), ...caller.stacks])],
          });
        }),
    },
  };
}

/**
 * Looks up the wrapped method. Nested `readAs` and `writeAs` calls are refused, so that one user
 * cannot impersonate another.
 */
function methodOf<T>(methods: Methods<T>, name: string, { caller }: ControlContext): T {
  const method =
    caller === undefined && Object.hasOwn(methods(), name) ? methods()[name] : undefined;
  if (method !== undefined) return method;
  throw new ControlError("unimplemented", `no such call: ${name}`);
}

/**
 * Throws unless the caller may access the task, which can be older than its service's current spec.
 */
function requireTaskAccess(view: View, caller: Caller, taskId: string): void {
  const task = requireObject(view, "task", taskId);
  const action = "enter a task of";
  const service = requireObject(view, "service", task.serviceId);
  requireOwner(caller, `${action} service`, task.service);
  requireOwner(caller, `${action} service`, service.spec);
  requireConfined({ view, caller }, action, service);
  const refused = task.hostPorts?.length
    ? "the port mode host"
    : taskRule(task.spec, { view, caller });
  if (refused !== undefined) {
    throw permissionDenied(caller, `enter task ${task.id}, because it has ${refused}`);
  }
}
