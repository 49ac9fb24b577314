import { shortenImages } from "@waggle/client/internal/images";
import type { RevisionDetails, RevisionRow, StackRow } from "@waggle/node/internal/dashboard";
import { pageEndpoints } from "@waggle/node/internal/dashboard-endpoints";
import { rollBackStack } from "../actions/actions.ts";
import { ActionButton } from "../actions/dialog.tsx";
import { mayDeploy } from "../data/access.ts";
import { pageUrl } from "../data/endpoints.ts";
import { shortName } from "../data/swarm.ts";
import { useJson } from "../data/use-json.ts";
import { count } from "../format.ts";
import { REVISION_CHANGES } from "../limits.ts";
import { Age, Badge, ErrorText } from "../parts/basics.tsx";
import { Source } from "../parts/source.tsx";

const DONE = { create: "added", update: "changed", remove: "removed", run: "run" };

export function Revisions({ stack }: { readonly stack: StackRow }) {
  const { number, state } = stack.revision;
  const { data = [], error } = useJson(
    pageUrl(pageEndpoints.listRevisions, { params: { id: stack.id } }),
    `${number} ${state}`,
  );
  return (
    <>
      <ErrorText error={error} />
      <ol class="revisions">
        {data.map((revision) => (
          <Revision key={revision.number} stack={stack} revision={revision} />
        ))}
      </ol>
    </>
  );
}

/** Shows when a revision was created, and by whom. */
export function Origin({ revision }: { readonly revision: RevisionRow }) {
  return (
    <>
      <Age ms={revision.createdAtMs} />
      {revision.author !== "" && ` by ${revision.author}`}
    </>
  );
}

function Revision(props: { readonly stack: StackRow; readonly revision: RevisionDetails }) {
  const { stack, revision } = props;
  const { number, state, rollbackTo, failure, changes } = revision;
  const isPast = number < stack.revision.number && state === "deployed";
  return (
    <li class={isPast ? "" : state} aria-label={`Revision ${number}`}>
      <p class="words">
        <strong>Revision {number}</strong>
        {!isPast && <Badge word={state} />}
        {isPast && mayDeploy(stack.name) && (
          <span class="buttons actions">
            <ActionButton action={rollBackStack(stack, number)}>Restore</ActionButton>
          </span>
        )}
      </p>
      <Source source={revision.source} />
      <p class="muted">
        <Origin revision={revision} />
        {rollbackTo !== undefined && `, restores revision ${rollbackTo}`}
      </p>
      {changes !== undefined && <Changes stack={stack.name} changes={changes} />}
      {failure !== undefined && (
        <p class="notice bad">
          {shortName(failure.service, stack.name)}: {shortenImages(failure.message)}{" "}
          {failure.taskId !== undefined && <a href={`#/tasks/${failure.taskId}`}>See the task</a>}
        </p>
      )}
    </li>
  );
}

function Changes(props: {
  readonly stack: string;
  readonly changes: NonNullable<RevisionDetails["changes"]>;
}) {
  const items = props.changes.map(({ name, action, details }) => (
    <li key={name} class={action}>
      <strong>{shortName(name, props.stack)}</strong>{" "}
      {shortenImages(details.join(", ")) || DONE[action]}
    </li>
  ));
  const rest = items.splice(REVISION_CHANGES);
  return (
    <>
      <ul class="changes">{items}</ul>
      {rest.length > 0 && (
        <details>
          <summary>{count(rest.length, "more change")}</summary>
          <ul class="changes">{rest}</ul>
        </details>
      )}
    </>
  );
}
