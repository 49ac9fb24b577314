import { colourOf } from "../data/colours.ts";
import { stateOf, taskName } from "../data/swarm.ts";
import { formatTime } from "../format.ts";
import type { TaskRow } from "@waggle/node/dashboard";
import { Badge, NodeLink } from "./basics.tsx";
import { Table } from "./table.tsx";

export function TaskTable(props: { readonly label: string; readonly tasks: readonly TaskRow[] }) {
  const hasEnded = props.tasks.some((task) => task.hasEnded);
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
        Node: ({ nodeId }) => <NodeLink id={nodeId} />,
        Version: ({ specVersion }) => specVersion,
        Since: ({ atMs }) => formatTime(atMs),
        ...(hasEnded ? { "Exit code": ({ exitCode }: TaskRow) => exitCode } : {}),
        Error: ({ error }) => <span class="long">{error}</span>,
      }}
    />
  );
}
