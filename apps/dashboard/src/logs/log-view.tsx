import type { TaskRow } from "@waggle/node/internal/dashboard";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import {
  endedByService,
  nodeName,
  nodes,
  serviceName,
  shortName,
  taskName,
  tasksByService,
} from "../data/swarm.ts";
import { count, formatNumber, formatTime } from "../format.ts";
import { LOG_LINES_SHOWN, NOTICE_NODES_MAX } from "../limits.ts";
import { CopyButton, Filter } from "../parts/basics.tsx";
import type { LogLine } from "./log-reader.ts";
import { LogSearch } from "./log-search.tsx";
import { type LogSource, useLog } from "./use-log.ts";

/** The view follows new lines while it is this close to the end. */
const AT_END_PIXELS = 24;

interface LogViewProps extends LogSource {
  /** The services whose tasks write the lines. */
  readonly serviceIds: readonly string[];
  /** The stack whose prefix is omitted from task names. */
  readonly stack?: string;
}

export function LogView(props: LogViewProps) {
  const scope = `${props.kind === "stack" ? "stack" : "names"}=${props.id}`;
  return (
    <>
      <LogSearch key={scope} scope={scope} />
      <LiveLog {...props} />
    </>
  );
}

function LiveLog({ serviceIds, stack = "", ...source }: LogViewProps) {
  const log = useLog(source, { tail: LOG_LINES_SHOWN, follow: true });
  const [search, setSearch] = useState("");
  const [paused, setPaused] = useState<readonly LogLine[] | undefined>(undefined);
  const box = useRef<HTMLDivElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (isAtEnd.current) box.current?.scrollTo(0, box.current.scrollHeight);
  });
  const tasks = serviceIds.flatMap((id) => [
    ...tasksByService.list(id),
    ...endedByService.list(id),
  ]);
  const names = new Map(tasks.map((task) => [task.id, taskName(task)]));
  const sourceOf = ({ taskId, serviceId = "", nodeId = "" }: LogLine): string => {
    if (taskId === undefined) return "";
    const name = `${names.get(taskId) ?? serviceName(serviceId)}.${taskId.slice(0, 8)}`;
    return `${shortName(name, stack)}@${nodeName(nodeId)}`;
  };
  const wanted = search.toLowerCase();
  const lines = (paused ?? log.lines).filter(
    (line) => wanted === "" || `${sourceOf(line)} ${line.text}`.toLowerCase().includes(wanted),
  );
  const asText = (line: LogLine): string =>
    `${line.atMs === undefined ? "" : new Date(line.atMs).toISOString()} ${sourceOf(line)} ${line.text}\n`;
  return (
    <div class="panel">
      <div class="toolbar">
        <Filter label="Search the log" text={search} onChange={setSearch} />
        <span class="muted">
          {count(lines.length, "line")}
          {lines.length > LOG_LINES_SHOWN &&
            `, the last ${formatNumber(LOG_LINES_SHOWN)} are shown`}
        </span>
        <button onClick={() => setPaused(paused === undefined ? log.lines : undefined)}>
          {paused === undefined ? "Pause" : "Continue"}
        </button>
        <CopyButton text={() => lines.map(asText).join("")} />
      </div>
      <div
        ref={box}
        class="log"
        role="log"
        aria-live="off"
        aria-label="Log"
        tabIndex={0}
        onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
          isAtEnd.current = scrollHeight - scrollTop - clientHeight < AT_END_PIXELS;
        }}
      >
        {lines.slice(-LOG_LINES_SHOWN).map((line) => (
          <div key={line.id} class={line.stream}>
            <time>{line.atMs !== undefined && formatTime(line.atMs)}</time>{" "}
            <span class="source">{sourceOf(line)}</span> <Marked text={line.text} wanted={wanted} />
          </div>
        ))}
      </div>
      <p class="muted" role="status">
        {log.end === "" ? "The log has ended." : (log.end ?? missingText(tasks))}
      </p>
    </div>
  );
}

/** Names the nodes that are down. The stream's own notice scrolls away. */
function missingText(tasks: readonly TaskRow[]): string {
  const down = [...new Set(tasks.map(({ nodeId }) => nodeId))].filter(
    (id) => nodes.value.get(id)?.state === "down",
  );
  if (down.length === 0) return "";
  const names =
    down.length > NOTICE_NODES_MAX ? count(down.length, "node") : down.map(nodeName).join(", ");
  return `The output of tasks on ${names} cannot be read: ${down.length === 1 ? "the node is" : "the nodes are"} down.`;
}

function Marked({ text, wanted }: { readonly text: string; readonly wanted: string }) {
  const start = wanted === "" ? -1 : text.toLowerCase().indexOf(wanted);
  if (start < 0) return <span>{text}</span>;
  const end = start + wanted.length;
  return (
    <span>
      {text.slice(0, start)}
      <mark>{text.slice(start, end)}</mark>
      {text.slice(end)}
    </span>
  );
}
