import type { Client, RevisionJson } from "@waggle/client";
import { STACK_LABEL } from "@waggle/client/internal";
import { ago, byName, renderTable } from "../../io/output.ts";

/** A row of `stack ls`. */
interface StackRow {
  readonly Name: string;
  readonly Services: number;
  /** Absent for a stack of `docker stack deploy`, as is `Ready`. */
  readonly Revision?: RevisionJson;
  readonly Ready?: number;
}

/** All stacks, also those that are only a label of services. */
export async function listStacks(client: Client): Promise<StackRow[]> {
  const [stacks, services] = await Promise.all([
    client.stacks.list(),
    client.services.list({ filters: { label: STACK_LABEL } }),
  ]);
  const rows = new Map<string, StackRow>();
  for (const { Spec: spec } of services) {
    const name = spec.Labels[STACK_LABEL] ?? "";
    rows.set(name, { Name: name, Services: (rows.get(name)?.Services ?? 0) + 1 });
  }
  for (const { Name, Revision, Services: all } of stacks) {
    const ready = all.filter(({ State }) => State === "ready");
    rows.set(Name, { Name, Services: all.length, Ready: ready.length, Revision });
  }
  return [...rows.values()].sort(byName);
}

export function renderStacks(stacks: readonly StackRow[]): string {
  const rows = stacks.map(({ Name, Services, Ready, Revision: revision }) =>
    revision === undefined
      ? [Name, String(Services), "", "from docker stack deploy", ""]
      : [
          Name,
          `${Ready}/${Services} ready`,
          String(revision.Number),
          stateOf(revision),
          ago(revision.CreatedAt),
        ],
  );
  return renderTable(["NAME", "SERVICES", "REVISION", "STATE", "CREATED"], rows);
}

export function renderHistory(revisions: readonly RevisionJson[]): string {
  const rows = revisions.map((revision) => [
    String(revision.Number),
    ago(revision.CreatedAt),
    revision.Author,
    stateOf(revision),
    revision.Failure === undefined
      ? ""
      : `${revision.Failure.Service}: ${revision.Failure.Message}`,
  ]);
  return renderTable(["REVISION", "CREATED", "AUTHOR", "STATE", "FAILURE"], rows);
}

function stateOf({ State: state, RollbackTo: restored }: RevisionJson): string {
  return restored === undefined ? state : `${state} (rollback to ${restored})`;
}
