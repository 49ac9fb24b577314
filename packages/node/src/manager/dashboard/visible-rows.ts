// Commands and errors can contain secrets. As in the Engine API, users see them only in their own
// stacks.
import { canAccessStack, redactError, redactCause } from "@waggle/engine-api/internal";
import type { Caller, View } from "@waggle/swarm-state";
import { executorFor, STACK_LABEL } from "@waggle/swarm-state/internal";
import type { RevisionDetails, RevisionRow, Rows, ServiceRow, TaskRow } from "./protocol.ts";

/** A request's user, and the state from which its rows come. */
export interface Viewer {
  readonly caller: Caller | undefined;
  readonly view: View;
}

export function visibleRows(rows: Rows, viewer: Viewer): Rows {
  return {
    ...rows,
    services: rows.services.map((row) => visibleService(row, viewer)),
    tasks: rows.tasks.map((row) => visibleTask(row, viewer)),
    stacks: rows.stacks.map((row) => ({
      ...row,
      revision: visibleRevision(row.revision, row.id, viewer),
    })),
  };
}

function visibleService(row: ServiceRow, { caller, view }: Viewer): ServiceRow {
  if (canAccessStack(caller, row.stack)) return row;
  const image = view.get("service", row.id)?.spec.task.container.image ?? "";
  return {
    ...row,
    runs: executorFor(image) === "process" ? image : row.runs,
    update: row.update && { ...row.update, message: redactCause(row.update.message) },
  };
}

export function visibleTask(row: TaskRow, { caller, view }: Viewer): TaskRow {
  // Only the scheduler writes the error of a task that has no node yet.
  if (row.error === undefined || row.state === "pending") return row;
  const stack = view.get("task", row.id)?.service.labels[STACK_LABEL];
  return canAccessStack(caller, stack) ? row : { ...row, error: redactError(row.error) };
}

/**
 * Redacts a revision's changes, which contain variable names, label names, and setting values after
 * a colon.
 */
export function visibleDetails(
  row: RevisionDetails,
  stackId: string,
  viewer: Viewer,
): RevisionDetails {
  if (canAccessStack(viewer.caller, viewer.view.get("stack", stackId)?.name)) return row;
  const changes = row.changes?.map((change) => {
    const details = change.details.map((text) =>
      text.replace(/^(variable|label) .*/s, "$1s").replace(/: .*/s, ""),
    );
    return { ...change, details: [...new Set(details)] };
  });
  return { ...visibleRevision(row, stackId, viewer), changes };
}

function visibleRevision<T extends RevisionRow>(
  row: T,
  stackId: string,
  { caller, view }: Viewer,
): T {
  const { failure } = row;
  if (failure === undefined || canAccessStack(caller, view.get("stack", stackId)?.name)) return row;
  return { ...row, failure: { ...failure, message: redactCause(failure.message) } };
}
