import { sleep } from "./clock.ts";
import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import { ClientError, isTransient } from "./errors.ts";
import type { CallOptions } from "./options.ts";
import type { JobJson, JobRunJson } from "./types/job.ts";

const POLL_MS = 200;

/** Options for starting a run. */
export interface JobRunOptions extends CallOptions {
  /** Stops a run that is in progress. By default, the call fails if there is one. */
  readonly replace?: boolean | undefined;
}

/**
 * Options for waiting for a run. The timeout applies to each request, and to how long the manager
 * may be unavailable.
 */
export interface JobWaitOptions extends CallOptions {
  /** Called with the run after each request, also the last. The next request waits for it. */
  readonly onProgress?: ((run: JobRunJson) => void | Promise<void>) | undefined;
}

/** Jobs with a schedule. `name` is the name or id of their service. */
export interface Jobs {
  list(options?: CallOptions): Promise<JobJson[]>;
  /** Lists the retained runs and skipped occurrences, newest first. */
  runs(name: string, options?: CallOptions): Promise<JobRunJson[]>;
  /** Starts a run now. The schedule stays as it is. */
  run(name: string, options?: JobRunOptions): Promise<JobRunJson>;
  /** Waits for a run that `run` returned to finish. Resolves with the run even if it failed. */
  waitForRun(name: string, begun: JobRunJson, options?: JobWaitOptions): Promise<JobRunJson>;
}

export function createJobs(http: Connection): Jobs {
  const runs: Jobs["runs"] = (name, options) =>
    http.call(endpoints.listJobRuns, { ...options, params: { id: name } });
  return {
    list: (options = {}) => http.call(endpoints.listJobs, options),
    runs,
    run: (name, { replace, ...options } = {}) =>
      http.call(endpoints.runJob, { ...options, params: { id: name }, query: { replace } }),
    async waitForRun(name, begun, { onProgress, ...options } = {}) {
      const { clock } = http;
      let run: JobRunJson | undefined = begun;
      let answeredAtMs = clock.now();
      while (run.State === "running") {
        await sleep(clock, POLL_MS, options.signal);
        try {
          run = (await runs(name, options)).find((each) => each.Number === begun.Number);
          answeredAtMs = clock.now();
        } catch (error) {
          // The run survives an election, and a restart of this manager.
          const isLate = clock.now() - answeredAtMs > (options.timeoutMs ?? http.timeoutMs);
          if (!isTransient(error) || isLate || options.signal?.aborted === true) throw error;
        }
        if (run === undefined) {
          throw new ClientError("refused", `run ${begun.Number} of ${name} is no longer kept`);
        }
        await onProgress?.(run);
      }
      return run;
    },
  };
}
