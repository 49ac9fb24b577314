import type { ChangeRow } from "@waggle/node/internal/dashboard";
import { activity } from "../data/activity.ts";
import { nodes, services, stacks } from "../data/swarm.ts";
import { pageOfStack } from "../router.ts";
import { Age, Panel } from "./basics.tsx";

export function RecentChanges() {
  return (
    <Panel title="Recent changes">
      {activity.value.length === 0 && <p class="muted">This manager has none since its start.</p>}
      <ol class="activity">
        {activity.value.map((change) => {
          const { timeUs, text, user, isProblem } = change;
          const href = pageOf(change);
          return (
            <li key={`${text} ${user}`} class={isProblem ? "bad" : ""}>
              <p>
                {href === undefined ? text : <a href={href}>{text}</a>}
                {user !== undefined && <span class="muted"> by {user}</span>}
              </p>
              <Age ms={timeUs / 1_000} />
            </li>
          );
        })}
      </ol>
    </Panel>
  );
}

function pageOf({ kind, id }: ChangeRow): string | undefined {
  const stack = stacks.value.get(id);
  if (stack !== undefined) return pageOfStack(stack.name);
  return kind === "task" || services.value.has(id) || nodes.value.has(id)
    ? `#/${kind}s/${id}`
    : undefined;
}
