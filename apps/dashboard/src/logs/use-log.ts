import { endpoints, formatPath } from "@waggle/client/internal/endpoints";
import { useEffect, useState } from "preact/hooks";
import { readChunks, connection, request } from "../data/request.ts";
import { messageOf } from "../format.ts";
import { LOG_LINES_MAX } from "../limits.ts";
import { type LogLine, LogReader } from "./log-reader.ts";

const DRAW_DELAY_MS = 100;
const QUERY = "stdout=1&stderr=1&timestamps=1&details=1&notices=1";

export interface Log {
  readonly lines: readonly LogLine[];
  /** Set when the stream has ended. Contains the error message, if any. */
  readonly end?: string | undefined;
}

export interface LogSource {
  readonly kind: "service" | "task" | "stack";
  /** The id or stack name as it appears in the page's URL, so already percent-encoded. */
  readonly id: string;
}

/** Reads the log of a service, task or stack. */
export function useLog(
  { kind, id }: LogSource,
  options: { readonly tail: number; readonly follow: boolean; readonly masked?: boolean },
): Log {
  const path =
    kind === "stack"
      ? formatPath(endpoints.getStackLogs, { id }, (encoded) => encoded)
      : `/${kind}s/${id}/logs`;
  const query = options.masked === true ? `${QUERY}&masked=1` : QUERY;
  const url = `/api${path}?${query}&tail=${options.tail}&follow=${Number(options.follow)}`;
  const [log, setLog] = useState<Log>({ lines: [] });
  const isLive = connection.value === "live";
  useEffect(() => {
    const ended = new AbortController();
    if (isLive) void read(url, ended.signal, setLog);
    return () => ended.abort();
  }, [url, isLive]);
  return log;
}

async function read(url: string, signal: AbortSignal, show: (log: Log) => void): Promise<void> {
  let lines: LogLine[] = [];
  let timer: number | undefined;
  const draw = (end?: string): void => {
    clearTimeout(timer);
    timer = undefined;
    if (!signal.aborted) show({ lines, end });
  };
  try {
    const response = await request(url, { signal });
    const reader = new LogReader(
      response.headers.get("Content-Type")?.includes("multiplexed") === true,
    );
    for await (const chunk of readChunks(response)) {
      lines = lines.concat(reader.push(chunk)).slice(-LOG_LINES_MAX);
      timer ??= setTimeout(() => draw(), DRAW_DELAY_MS);
    }
    draw("");
  } catch (error) {
    draw(`The log cannot be read: ${messageOf(error)}`);
  }
}
