import type { ServiceJson, ServiceSpecJson, TaskJson } from "@waggle/client";
import { pageEndpoints } from "@waggle/node/internal/dashboard-endpoints";
import { restoreTemplate, withTemplate } from "../actions/actions.ts";
import { ActionButton } from "../actions/dialog.tsx";
import { Differences, differences } from "../actions/differences.tsx";
import { pageUrl } from "../data/endpoints.ts";
import { useJson } from "../data/use-json.ts";
import { formatTime } from "../format.ts";
import { ErrorText, Panel } from "../parts/basics.tsx";
import type { ServiceRow, TaskRow } from "@waggle/node/internal/dashboard";

/**
 * The earlier task specs of a service. The swarm knows each as long as it keeps one of its tasks.
 */
export function Versions({ service }: { readonly service: ServiceRow }) {
  const { id, version: revision, specVersion } = service;
  const current = useJson<ServiceJson>(`/api/services/${id}`, revision);
  const history = useJson(pageUrl(pageEndpoints.getTaskHistory, { params: { id } }), revision);
  const spec = current.data?.Spec;
  if (spec === undefined || history.data === undefined) {
    return <ErrorText error={current.error ?? history.error} />;
  }
  const earlier = history.data.versions.filter((task) => task.specVersion !== specVersion);
  return (
    <>
      <p class="muted">
        The current version is {specVersion}. {earlier.length === 0 && "There is no earlier one. "}
        An earlier version is listed as long as the history has one of its tasks.
      </p>
      {earlier.map((task) => (
        <Version key={task.id} service={service} spec={spec} task={task} />
      ))}
    </>
  );
}

function Version(props: {
  readonly service: ServiceRow;
  readonly spec: ServiceSpecJson;
  readonly task: TaskRow;
}) {
  const { service, spec, task } = props;
  const { data } = useJson<TaskJson>(`/api/tasks/${task.id}`);
  if (data === undefined) return null;
  const changes = differences(spec, withTemplate(spec, data.Spec));
  return (
    <Panel title={`Version ${task.specVersion}`}>
      <div class="toolbar">
        <span class="muted">
          Its last task was created at {formatTime(Date.parse(data.CreatedAt))}.
          {changes.length === 0 && " It runs the same as the current version."}
        </span>
        {changes.length > 0 && (
          <ActionButton action={restoreTemplate(service, task.specVersion, data.Spec)}>
            Go back to version {task.specVersion}
          </ActionButton>
        )}
      </div>
      <Differences changes={changes} />
    </Panel>
  );
}
