import { LAST_OUTPUT_LINES } from "../limits.ts";
import { useLog } from "./use-log.ts";

/** The last lines of a task that has ended. */
export function LastOutput({ taskId }: { readonly taskId: string }) {
  const { lines, end } = useLog(
    { kind: "task", id: taskId },
    { tail: LAST_OUTPUT_LINES, follow: false, masked: true },
  );
  return (
    <div class="log last" role="group" aria-label="Last output" tabIndex={0}>
      {lines.map(({ id, stream, text }) => (
        <div key={id} class={stream}>
          <span>{text}</span>
        </div>
      ))}
      {lines.length === 0 && (
        <span class="muted">
          {end === "" ? "It wrote nothing." : (end ?? "Reading its output…")}
        </span>
      )}
    </div>
  );
}
