import type { ServiceJson } from "@waggle/engine-api";
import { restart, rollBack, scale } from "../actions/actions.ts";
import { ActionButton } from "../actions/dialog.tsx";
import {
  compareTasks,
  endedByService,
  isRunning,
  replicasOf,
  services,
  tasksByService,
} from "../data/swarm.ts";
import { useJson } from "../data/use-json.ts";
import { formatNumber, formatTime } from "../format.ts";
import { ENDED_TASKS_MAX } from "../limits.ts";
import { LogView } from "../logs/log-view.tsx";
import {
  Badge,
  Bar,
  CopyButton,
  ErrorText,
  Facts,
  Gone,
  PageHead,
  Panel,
  Tabs,
} from "../parts/basics.tsx";
import { Explanation } from "../parts/explanation.tsx";
import { TaskTable } from "../parts/task-table.tsx";
import type { History, ServiceRow } from "@waggle/node/dashboard";
import { Versions } from "./versions.tsx";

const TABS = { "": "Tasks", logs: "Logs", spec: "Spec", versions: "Versions" };

interface ServiceProps {
  readonly service: ServiceRow;
}

export function ServicePage({ id, tab }: { readonly id: string; readonly tab: string }) {
  const service = services.value.get(id);
  if (service === undefined) return <Gone kind="service" />;
  return (
    <>
      <PageHead kind="Service" title={service.name}>
        <Replicas service={service} />
        <div class="buttons">
          {service.replicas !== undefined && (
            <ActionButton action={scale(service)}>Scale</ActionButton>
          )}
          <ActionButton action={restart(service)}>Restart</ActionButton>
          {service.canRollBack && <ActionButton action={rollBack(service)}>Roll back</ActionButton>}
        </div>
      </PageHead>
      <UpdateProgress service={service} />
      <Tabs base={`#/services/${id}`} current={tab} tabs={TABS} />
      {tab === "" && <Tasks service={service} />}
      {tab === "logs" && <LogView path={`services/${id}`} serviceId={id} />}
      {tab === "spec" && <Spec service={service} />}
      {tab === "versions" && <Versions service={service} />}
    </>
  );
}

function Replicas({ service }: ServiceProps) {
  const { running, wanted } = replicasOf(service);
  return (
    <span class={`badge ${running < wanted ? "warn" : "good"}`}>
      {formatNumber(running)} of {formatNumber(wanted)} running
    </span>
  );
}

function UpdateProgress({ service }: ServiceProps) {
  const { id, update, specVersion } = service;
  if (update === undefined || update.state.endsWith("completed")) return null;
  const { wanted } = replicasOf(service);
  const done = tasksByService
    .list(id)
    .filter((task) => isRunning(task) && task.specVersion === specVersion);
  const isPaused = update.state.endsWith("paused");
  return (
    <section class="panel update" aria-label="Update">
      <p class="words">
        <Badge word={update.state} />
        <strong>
          {formatNumber(done.length)} of {formatNumber(wanted)} tasks are up to date
        </strong>
        <span class="muted">
          {update.message}; started at {formatTime(update.startedAtMs)}
        </span>
      </p>
      <Bar share={done.length / Math.max(1, wanted)} tone={isPaused ? "bad" : "good"} />
    </section>
  );
}

function Tasks({ service }: ServiceProps) {
  const { id, version } = service;
  const stored = useJson<History>(`/history/${id}`).data?.ended ?? [];
  const ended = new Map([...stored, ...endedByService.list(id)].map((task) => [task.id, task]));
  const history = [...ended.values()].sort((a, b) => b.atMs - a.atMs).slice(0, ENDED_TASKS_MAX);
  return (
    <>
      <div class="halves">
        <Details service={service} />
        <Explanation
          path={`services/${id}`}
          revision={`${version} ${tasksByService.revision(id)}`}
        />
      </div>
      <Panel title="Tasks">
        <TaskTable label="Tasks" tasks={tasksByService.list(id).sort(compareTasks)} />
      </Panel>
      <Panel title="History">
        <TaskTable label="Ended tasks" tasks={history} />
      </Panel>
    </>
  );
}

function Details({ service }: ServiceProps) {
  const { id, version, update } = service;
  const { data, error } = useJson<ServiceJson>(`/api/services/${id}`, version);
  const {
    ContainerSpec: container,
    Networks: networks,
    Placement: placement,
  } = data?.Spec.TaskTemplate ?? {};
  const ports = data?.Endpoint.Ports?.map(
    (port) => `${port.PublishedPort ?? "any"} → ${port.TargetPort}/${port.Protocol}`,
  );
  return (
    <Panel title="Details">
      <ErrorText error={error} />
      <Facts
        rows={{
          Runs: <code>{service.runs}</code>,
          Mode: service.mode,
          Version: service.specVersion,
          "Last update": update?.message,
          Ports: ports?.join(", "),
          Constraints: placement?.Constraints?.join(", "),
          Networks: networks && (
            <span class="words">
              {networks.map(({ Target }) => (
                <NetworkName key={Target} id={Target} />
              ))}
            </span>
          ),
          Secrets: container?.Secrets?.map(({ SecretName }) => SecretName).join(", "),
          Configs: container?.Configs?.map(({ ConfigName }) => ConfigName).join(", "),
          ID: <code>{id}</code>,
        }}
      />
    </Panel>
  );
}

function NetworkName({ id }: { readonly id: string }) {
  return <span>{useJson<{ readonly Name: string }>(`/api/networks/${id}`).data?.Name ?? id}</span>;
}

function Spec({ service: { id, version } }: ServiceProps) {
  const { data, error } = useJson<ServiceJson>(`/api/services/${id}`, version);
  if (data === undefined) return <ErrorText error={error} />;
  const text = JSON.stringify(data.Spec, undefined, 2);
  return (
    <div class="panel">
      <div class="toolbar">
        <CopyButton text={() => text} />
      </div>
      <pre>{text}</pre>
    </div>
  );
}
