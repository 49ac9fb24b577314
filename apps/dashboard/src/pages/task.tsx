import type { TaskJson } from "@waggle/client";
import { shortenImages } from "@waggle/client/internal/images";
import { useRef } from "preact/hooks";
import { mayDeploy } from "../data/access.ts";
import { services, stateOf, taskName, tasksByService } from "../data/swarm.ts";
import { useJson } from "../data/use-json.ts";
import { formatTime } from "../format.ts";
import { LogView } from "../logs/log-view.tsx";
import {
  Badge,
  ErrorText,
  PropertyList,
  NodeLink,
  PageHead,
  Panel,
  ServiceLink,
  Tabs,
} from "../parts/basics.tsx";
import { Explanation } from "../parts/explanation.tsx";
import { OnDemand } from "../parts/on-demand.tsx";
import { UsagePanel, useUsage } from "../parts/usage.tsx";

const TABS = { "": "Details", logs: "Logs", terminal: "Terminal" };

export function TaskPage(props: { readonly id: string; readonly tab: string }) {
  const { id } = props;
  const known = useRef<TaskJson | undefined>(undefined);
  const row =
    known.current && tasksByService.list(known.current.ServiceID).find((task) => task.id === id);
  const revision = row === undefined ? "" : `${row.state} ${row.desired} ${row.error ?? ""}`;
  const { data, error } = useJson<TaskJson>(`/api/tasks/${id}`, revision);
  const task = (known.current = data ?? known.current);
  // The first response identifies the service. From then on, each change to the task re-renders the
  // page.
  const live = task && tasksByService.list(task.ServiceID).find((each) => each.id === id);
  const mayRead = mayDeploy(services.value.get(task?.ServiceID ?? "")?.stack);
  const tab = mayRead && props.tab in TABS ? props.tab : "";
  return (
    <>
      <PageHead
        kind="Task"
        title={
          task === undefined ? id : taskName({ serviceId: task.ServiceID, replica: task.Slot })
        }
      >
        {task !== undefined && (
          <Badge word={live === undefined ? task.Status.State : stateOf(live)} />
        )}
      </PageHead>
      <ErrorText error={error} />
      {task !== undefined && (
        <>
          {mayRead && <Tabs base={`#/tasks/${id}`} current={tab} tabs={TABS} />}
          {tab === "" && (
            <div class="halves">
              <Explanation kind="task" id={id} revision={revision} showsOutput={mayRead} />
              <Details task={task} />
            </div>
          )}
          {tab === "" && task.Status.State === "running" && <Usage task={task} />}
          {tab === "logs" && <LogView kind="task" id={id} serviceIds={[task.ServiceID]} />}
          {tab === "terminal" && (
            <OnDemand load={() => import("../terminal/terminal-view.tsx")}>
              {({ TerminalView }) => <TerminalView taskId={id} />}
            </OnDemand>
          )}
        </>
      )}
    </>
  );
}

function Usage({ task }: { readonly task: TaskJson }) {
  const usage = useUsage({ service: task.ServiceID, node: task.NodeID ?? "", history: "1" });
  const measured = usage.data?.Tasks.find(({ ID }) => ID === task.ID);
  const limits = measured && { CPU: measured.CPULimit, MemoryBytes: measured.MemoryLimitBytes };
  return <UsagePanel usage={usage} measured={measured} limits={limits} />;
}

function Details({ task }: { readonly task: TaskJson }) {
  const { State: state, Timestamp: since, Err: error, ContainerStatus: container } = task.Status;
  const hasExited = ["complete", "shutdown", "failed"].includes(state);
  return (
    <Panel title="Details">
      <PropertyList
        rows={{
          Service: <ServiceLink id={task.ServiceID} />,
          Node: <NodeLink id={task.NodeID ?? ""} />,
          State: `${state} since ${formatTime(Date.parse(since))}`,
          "Desired state": task.DesiredState,
          Error: error && shortenImages(error),
          "Exit code": hasExited ? container?.ExitCode : undefined,
          PID: state === "running" ? container?.PID : undefined,
          Addresses: task.NetworksAttachments?.flatMap(({ Addresses }) => Addresses).join(", "),
          Created: formatTime(Date.parse(task.CreatedAt)),
          ID: <code>{task.ID}</code>,
        }}
      />
    </Panel>
  );
}
