import { shortenImages } from "@waggle/client/internal/images";
import { colourOf } from "../data/colours.ts";
import { compareTasks, phaseOf, serviceName, stateOf, taskName } from "../data/swarm.ts";
import { formatNumber } from "../format.ts";
import { TILES_PER_NODE_MAX } from "../limits.ts";
import type { TaskRow } from "@waggle/node/internal/dashboard";

interface TilesProps {
  readonly tasks: readonly TaskRow[];
  /** The lower-case search text. Tasks whose service name does not match are dimmed. */
  readonly search?: string;
}

function classOf(task: TaskRow, search: string): string {
  const isPale = search !== "" && !serviceName(task.serviceId).toLowerCase().includes(search);
  return `${phaseOf(task)} ${colourOf(task.serviceId)}${isPale ? " pale" : ""}`;
}

/** A link per task, in the colour of its service. */
export function NamedTiles({ tasks, search = "" }: TilesProps) {
  return (
    <ul class="tiles">
      {tasks.toSorted(compareTasks).map((task) => {
        const phase = phaseOf(task);
        return (
          <li key={task.id} id={task.id} class={`tile ${classOf(task, search)}`}>
            <a href={`#/tasks/${task.id}`} title={task.error && shortenImages(task.error)}>
              <span>{taskName(task)}</span>{" "}
              <small class={phase === "running" ? "for-readers" : ""}>{stateOf(task)}</small>
            </a>
          </li>
        );
      })}
    </ul>
  );
}

/** A small square per task. Screen readers skip them. */
export function Squares({ tasks, search = "" }: TilesProps) {
  const hidden = tasks.length - TILES_PER_NODE_MAX;
  // A square gets its tooltip only when it is needed, because there can be many thousands.
  const addTooltip = ({ target }: PointerEvent): void => {
    const square = target as HTMLElement;
    const task = tasks.find(({ id }) => id === square.id);
    if (task !== undefined) square.title = `${taskName(task)}: ${task.state}`;
  };
  return (
    <span class="squares" aria-hidden="true" onPointerOver={addTooltip}>
      {tasks
        .slice(0, TILES_PER_NODE_MAX)
        .sort(compareTasks)
        .map((task) => (
          <i key={task.id} id={task.id} class={classOf(task, search)} />
        ))}
      {hidden > 0 && <small>+{formatNumber(hidden)}</small>}
    </span>
  );
}
