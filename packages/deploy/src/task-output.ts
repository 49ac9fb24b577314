import { messageOf } from "@waggle/client/internal";
import type { Deployment } from "./deployment.ts";
import { DEPLOY_READ_TIMEOUT_MS } from "./limits.ts";

/** The last lines of a failed task that a deployment reports. */
const FAILURE_LOG_LINES = 20;

/** Dates, times and process ids, which differ between two runs that fail in the same way. */
const STAMPS = /\d{4}[-/]\d\d[-/]\d\d|\d+:\d\d:\d\d(?:[.,]\d+)?|\d{10,}|\[\d+]/g;

/** Reports the last lines of a failed task. */
export type ReportOutput = (service: string, taskId: string) => Promise<void>;

/**
 * Creates a reporter for the logs of failed tasks. It skips a task whose output, apart from
 * timestamps, equals the last one reported for its service. Other output is reported in full,
 * because a later crash can have another cause.
 */
export function createOutputReporter({ client, emit, signal }: Deployment): ReportOutput {
  const reported = new Map<string, string>();
  return async (service, taskId) => {
    if (signal.aborted) return;
    const lines: string[] = [];
    let problem: string | undefined;
    const options = {
      tail: FAILURE_LOG_LINES,
      masked: true,
      signal: AbortSignal.timeout(DEPLOY_READ_TIMEOUT_MS),
    };
    try {
      for await (const { text } of client.tasks.logs(taskId, options)) lines.push(text);
    } catch (error) {
      problem = messageOf(error);
    }
    // Standard output and standard error arrive in any order.
    const content = JSON.stringify([problem, lines.map((line) => line.replace(STAMPS, "")).sort()]);
    if (reported.get(service) === content) return;
    reported.set(service, content);
    emit({ type: "task-output", lines, problem });
  };
}
