import type { UsageJson } from "@waggle/client";
import { shortenImages } from "@waggle/client/internal/images";
import type { TaskRow } from "@waggle/node/internal/dashboard";
import { colourOf } from "../data/colours.ts";
import { stateOf, taskName } from "../data/swarm.ts";
import { formatTime } from "../format.ts";
import { Badge, NodeLink } from "./basics.tsx";
import { Table } from "./table.tsx";
import { usageColumns } from "./usage.tsx";

export function TaskTable(props: {
  readonly label: string;
  readonly tasks: readonly TaskRow[];
  readonly usage?: UsageJson | undefined;
}) {
  return (
    <Table
      label={props.label}
      rows={props.tasks}
      keyOf={({ id }) => id}
      empty="None."
      columns={{
        Task: (task) => (
          <a class={`service-link ${colourOf(task.serviceId)}`} href={`#/tasks/${task.id}`}>
            {taskName(task)}
          </a>
        ),
        State: (task) => <Badge word={stateOf(task)} />,
        Node: ({ nodeId }) => (nodeId === "" ? undefined : <NodeLink id={nodeId} />),
        Version: ({ specVersion }) => specVersion,
        Since: ({ atMs }) => formatTime(atMs),
        ...usageColumns(props.usage?.Tasks),
        "Exit code": ({ hasEnded, exitCode }) => (hasEnded ? exitCode : undefined),
        Error: ({ error }) => error && <span class="long">{shortenImages(error)}</span>,
      }}
    />
  );
}
