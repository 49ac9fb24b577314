import { useMemo } from "preact/hooks";
import { loads, type NodeLoad } from "../data/measurements.ts";
import { nodeDisplayStatus, isRunning, roleOf, tasksByNode } from "../data/swarm.ts";
import { count, formatBytes } from "../format.ts";
import { LOW_DISK_SHARE } from "../limits.ts";
import { Badge, Bar, Meter, Unknown } from "../parts/basics.tsx";
import { NamedTiles, Squares } from "../parts/tiles.tsx";
import type { NodeRow } from "@waggle/node/internal/dashboard";

interface NodeProps {
  readonly node: NodeRow;
  readonly search: string;
}

export function LoadMeters({ load }: { readonly load: NodeLoad | undefined }) {
  return (
    <div class="meters">
      <Meter label="CPU" share={load?.CPU} />
      <Meter label="Memory" share={load && load.MemoryUsedBytes / load.MemoryTotalBytes} />
    </div>
  );
}

export function FreeDisk({ load }: { readonly load: NodeLoad | undefined }) {
  if (load?.Disk === undefined) return <Unknown />;
  const { FreeBytes: free, TotalBytes: total } = load.Disk;
  return (
    <span>
      {formatBytes(free)} <span class="muted">of {formatBytes(total)}</span>{" "}
      {free < total * LOW_DISK_SHARE && <span class="badge warn">low</span>}
    </span>
  );
}

/** A node of a small swarm. */
export function NodeColumn({ node, search, hasNames }: NodeProps & { readonly hasNames: boolean }) {
  const tasks = tasksByNode.list(node.id);
  const Tiles = hasNames ? NamedTiles : Squares;
  return (
    <article id={node.id} class={`panel column ${nodeDisplayStatus(node)}`} aria-label={node.name}>
      <h2>
        <a href={`#/nodes/${node.id}`}>{node.name}</a>
      </h2>
      <p class="words">
        <Badge word={roleOf(node)} /> <Badge word={nodeDisplayStatus(node)} />
      </p>
      {node.problems && <p>Problem: {node.problems.join(", ")}</p>}
      <LoadMeters load={node.state === "down" ? undefined : loads.value.get(node.id)} />
      <p class="muted">{count(tasks.filter(isRunning).length, "task")} running</p>
      <Tiles tasks={tasks} search={search} />
    </article>
  );
}

/** A node of a large swarm. Its tasks are re-rendered only when they change. */
export function NodeCell({ node, search, cpu }: NodeProps & { readonly cpu: number | undefined }) {
  const revision = tasksByNode.revision(node.id);
  const { running, squares } = useMemo(() => {
    const tasks = tasksByNode.list(node.id);
    return {
      running: tasks.filter(isRunning).length,
      squares: <Squares tasks={tasks} search={search} />,
    };
  }, [node.id, revision, search]);
  const [role, condition] = [roleOf(node), nodeDisplayStatus(node)];
  const load = cpu === undefined ? "" : `, CPU ${Math.round(cpu * 100)}%`;
  const label = `${node.name}, ${role}, ${condition}, ${count(running, "task")} running${load}`;
  return (
    <a
      id={node.id}
      class={`cell ${role} ${condition}`}
      href={`#/nodes/${node.id}`}
      title={label}
      aria-label={label}
    >
      <span class="name">{node.name}</span>
      {squares}
      {condition === "ready" ? <Bar share={cpu ?? 0} /> : <small>{condition}</small>}
    </a>
  );
}
