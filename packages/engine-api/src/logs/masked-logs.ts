import type { ControlApi } from "@waggle/swarm-manager";
import { MASKED_LINE_BYTES_MAX } from "../limits.ts";
import type { LogsPort } from "../ports.ts";

/** Logs in which the secret values of each task are masked. */
export function maskedLogs(logs: LogsPort, control: ControlApi): LogsPort {
  const decoder = new TextDecoder();
  return {
    async *taskLogs(task, options) {
      for await (const part of logs.taskLogs(task, options)) {
        const lines = [part].flat();
        const texts = lines.map(({ text }) =>
          decoder.decode(text.subarray(0, MASKED_LINE_BYTES_MAX)),
        );
        const masked = await control.maskTaskOutput({ id: task.id, texts });
        yield lines.map((line, at) => ({ ...line, text: Buffer.from(masked[at] ?? "") }));
      }
    },
  };
}
