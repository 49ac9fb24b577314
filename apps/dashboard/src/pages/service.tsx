import type { ServiceJson } from "@waggle/client";
import { shortenImages } from "@waggle/client/internal/images";
import { pageEndpoints } from "@waggle/node/internal/dashboard-endpoints";
import { restart, rollBack, runNow, scale } from "../actions/actions.ts";
import { ActionButton } from "../actions/dialog.tsx";
import { mayDeploy } from "../data/access.ts";
import { pageUrl } from "../data/endpoints.ts";
import { healthOfService } from "../data/health.ts";
import {
  compareTasks,
  endedByService,
  isJob,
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
  PropertyList,
  NotFound,
  HealthBadge,
  PageHead,
  Panel,
  StackLink,
  Tabs,
} from "../parts/basics.tsx";
import { Explanation } from "../parts/explanation.tsx";
import { Routes, useRoutes } from "../parts/routes.tsx";
import { Runs } from "../parts/schedules.tsx";
import { portsOf } from "../parts/service-table.tsx";
import { TaskTable } from "../parts/task-table.tsx";
import { UsagePanel, useUsage } from "../parts/usage.tsx";
import type { ServiceRow } from "@waggle/node/internal/dashboard";
import { Versions } from "./versions.tsx";

const TABS = { "": "Tasks", logs: "Logs", spec: "Spec", versions: "Versions" };
const READER_TABS = { "": "Tasks", spec: "Spec" };

interface ServiceProps {
  readonly service: ServiceRow;
}

export function ServicePage(props: { readonly id: string; readonly tab: string }) {
  const { id } = props;
  const service = services.value.get(id);
  if (service === undefined) return <NotFound kind="service" />;
  const health = healthOfService(service);
  const mayChange = mayDeploy(service.stack);
  const tabs = mayChange ? TABS : READER_TABS;
  const tab = props.tab in tabs ? props.tab : "";
  return (
    <>
      <PageHead kind="Service" title={service.name}>
        <HealthBadge
          health={isJob(service) ? health : { ...health, text: `${health.text} running` }}
        />
        {mayChange && (
          <div class="buttons">
            {service.replicas !== undefined && (
              <ActionButton action={scale(service)}>Scale</ActionButton>
            )}
            {service.isScheduled === true ? (
              <ActionButton action={runNow(service)}>Run now</ActionButton>
            ) : (
              <ActionButton action={restart(service)}>Restart</ActionButton>
            )}
            {service.canRollBack && (
              <ActionButton action={rollBack(service)}>Roll back</ActionButton>
            )}
          </div>
        )}
      </PageHead>
      <UpdateProgress service={service} />
      <Tabs base={`#/services/${id}`} current={tab} tabs={tabs} />
      {tab === "" && <Tasks service={service} />}
      {tab === "logs" && <LogView kind="service" id={id} serviceIds={[id]} />}
      {tab === "spec" && <Spec service={service} />}
      {tab === "versions" && <Versions service={service} />}
    </>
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
          {shortenImages(update.message)}; started at {formatTime(update.startedAtMs)}
        </span>
      </p>
      <Bar share={done.length / Math.max(1, wanted)} tone={isPaused ? "bad" : "good"} />
    </section>
  );
}

function Tasks({ service }: ServiceProps) {
  const { id, version } = service;
  const stored =
    useJson(pageUrl(pageEndpoints.getTaskHistory, { params: { id } })).data?.ended ?? [];
  const ended = new Map([...stored, ...endedByService.list(id)].map((task) => [task.id, task]));
  const history = [...ended.values()].sort((a, b) => b.atMs - a.atMs).slice(0, ENDED_TASKS_MAX);
  const usage = useUsage({ service: id, history: "1" });
  const routes = useRoutes().filter(({ ServiceID }) => ServiceID === id);
  return (
    <>
      <div class="halves">
        <Explanation
          kind="service"
          id={id}
          revision={`${version} ${tasksByService.revision(id)}`}
          showsOutput={mayDeploy(service.stack)}
        />
        <Details service={service} />
      </div>
      {routes.length > 0 && <Routes routes={routes} of={{ service: id }} />}
      {service.isScheduled === true && <Runs service={service} />}
      <UsagePanel usage={usage} measured={usage.data?.Services[0]} />
      <Panel title="Tasks">
        <TaskTable
          label="Tasks"
          tasks={tasksByService.list(id).sort(compareTasks)}
          usage={usage.data}
        />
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
  return (
    <Panel title="Details">
      <ErrorText error={error} />
      <PropertyList
        rows={{
          Stack: service.stack && <StackLink name={service.stack} />,
          Runs: <code>{shortenImages(service.runs)}</code>,
          Mode: service.mode,
          Version: service.specVersion,
          "Last update": update && shortenImages(update.message),
          Ports: portsOf(service),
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
