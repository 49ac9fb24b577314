import type { FoundLineJson, MissingLogsJson } from "@waggle/client";
import { endpoints, type QueryValues } from "@waggle/client/internal/endpoints";
import { useEffect, useState } from "preact/hooks";
import { apiUrl } from "../data/endpoints.ts";
import { request } from "../data/request.ts";
import { count, messageOf } from "../format.ts";
import { LOG_LINES_SHOWN } from "../limits.ts";
import { Filter } from "../parts/basics.tsx";
import { shownText } from "./log-reader.ts";

const HOURS = { "All retained logs": Infinity, "Last hour": 1, "Last day": 24, "Last 2 days": 48 };

interface Result {
  readonly lines: readonly FoundLineJson[];
  readonly status: string;
}

/**
 * Searches on the nodes, also in the logs of removed tasks. `scope` is like `stack=NAME` or
 * `names=ID`.
 */
export function LogSearch({ scope }: { readonly scope: string }) {
  const [text, setText] = useState("");
  const [hours, setHours] = useState(Infinity);
  const [query, setQuery] = useState<QueryValues<typeof endpoints.searchLogs>>();
  const [{ lines, status }, setResult] = useState<Result>({ lines: [], status: "" });
  useEffect(() => {
    if (query === undefined) return undefined;
    const ended = new AbortController();
    setResult({ lines: [], status: "Searching…" });
    const url = `${apiUrl(endpoints.searchLogs, { query })}&${scope}`;
    void search(url, ended.signal).then((result) => {
      if (!ended.signal.aborted) setResult(result);
    });
    return () => ended.abort();
  }, [scope, query]);
  const submit = (event: Event): void => {
    event.preventDefault();
    const since = Math.max(0, Date.now() / 1_000 - hours * 3_600).toFixed();
    setQuery({ grep: text, since, tail: LOG_LINES_SHOWN });
  };
  return (
    <div class="panel">
      <form class="toolbar" onSubmit={submit}>
        <Filter label="Exact text, also of old tasks" text={text} onChange={setText} />
        <select
          aria-label="Period"
          onChange={({ currentTarget }) => setHours(Number(currentTarget.value))}
        >
          {Object.entries(HOURS).map(([label, value]) => (
            <option key={label} value={value}>
              {label}
            </option>
          ))}
        </select>
        <button>Search on the nodes</button>
        <span class="muted" aria-live="polite">
          {status}
        </span>
      </form>
      {lines.length > 0 && (
        <div class="log" role="group" aria-label="Found lines" tabIndex={0}>
          {lines.map((line, index) => (
            <div key={index} class={line.stream}>
              <time>{new Date(line.time).toLocaleString()}</time>{" "}
              <span class="source">{sourceOf(line)}</span> <span>{shownText(line.text)}</span>
            </div>
          ))}
        </div>
      )}
    </div>
  );
}

function sourceOf({ service, replica, taskId, node }: FoundLineJson): string {
  return `${service}${replica === undefined ? "" : `.${replica}`}.${taskId.slice(0, 8)}@${node}`;
}

async function search(url: string, signal: AbortSignal): Promise<Result> {
  try {
    const rows = (await (await request(url, { signal })).text()).split("\n").slice(0, -1);
    const entries = rows.map((row) => JSON.parse(row) as FoundLineJson | MissingLogsJson);
    const lines = entries.filter((entry) => "text" in entry);
    const reasons = new Map(
      entries.filter((entry) => "missing" in entry).map(({ node, reason }) => [node, reason]),
    );
    const missing = [...reasons].map(
      ([node, reason]) => ` Logs on node ${node} cannot be read: ${reason}.`,
    );
    const start = lines.length < LOG_LINES_SHOWN ? "Found" : "These are the last";
    return { lines, status: `${start} ${count(lines.length, "line")}.${missing.join("")}` };
  } catch (error) {
    return { lines: [], status: `The search failed: ${messageOf(error)}` };
  }
}
