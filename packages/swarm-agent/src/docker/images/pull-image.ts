import { forwardAbort } from "@waggle/swarm-state/internal";
import type { ArtifactSource } from "../../artifacts.ts";
import { at, numberAt, textAt } from "../../base/json.ts";
import { type AgentClock, monotonicMs } from "../../clock.ts";
import { ExecutorError } from "../../errors.ts";
import type { EngineContext } from "../engine/client.ts";
import { jsonLines } from "../engine/connection.ts";
import { EngineError } from "../engine/errors.ts";
import { PULL_SILENCE_MS } from "../limits.ts";
import type { ImageName } from "./image-name.ts";

/**
 * Minimum time between two progress reports of a pull. Each report is replicated to all managers.
 */
export const PULL_PROGRESS_INTERVAL_MS = 5_000;

const MEGABYTE = 1_000_000;

/**
 * Sums up the progress of all layers from the lines of a pull, and reports it every few seconds.
 */
function createReporter(
  clock: AgentClock,
  report: (text: string) => void,
): (line: unknown) => void {
  const layers = new Map<string, { done: number; total: number }>();
  const megabytes = (part: "done" | "total"): number =>
    Math.ceil([...layers.values()].reduce((sum, layer) => sum + layer[part], 0) / MEGABYTE);
  let reportedAtMs = -Infinity;
  return (line) => {
    const [id, status] = [textAt(line, "id"), textAt(line, "status")];
    const known = layers.get(id);
    if (status === "Downloading") {
      const detail = at(line, "progressDetail");
      layers.set(id, { done: numberAt(detail, "current"), total: numberAt(detail, "total") });
    } else if (known !== undefined) layers.set(id, { ...known, done: known.total });
    if (monotonicMs(clock) - reportedAtMs < PULL_PROGRESS_INTERVAL_MS) return;
    reportedAtMs = monotonicMs(clock);
    const total = megabytes("total");
    report(total === 0 ? "" : `: ${megabytes("done")} of ${total} MB`);
  };
}

export interface PullOptions extends EngineContext {
  readonly name: ImageName;
  /** The header `X-Registry-Auth`. Empty: none. */
  readonly registryAuth: string;
  readonly signal: AbortSignal;
  /** Called every few seconds with the progress, e.g. `: 12 of 57 MB`. */
  readonly report: (text: string) => void;
  /**
   * Where the image comes from, if the managers store it. The Engine is silent while a layer waits
   * behind those of other images.
   */
  readonly source?: Pick<ArtifactSource, "watchProgress">;
}

/** Pulls an image. @throws EngineError; ExecutorError `temporary`. */
export async function pullImage(options: PullOptions): Promise<void> {
  const { engine, clock, name, registryAuth } = options;
  const silent = new AbortController();
  const watchSilence = (): (() => void) => clock.setTimer(PULL_SILENCE_MS, () => silent.abort());
  let cancelTimer = watchSilence();
  const release = forwardAbort(options.signal, silent);
  const report = createReporter(clock, options.report);
  const onProgress = (line?: unknown): void => {
    cancelTimer();
    cancelTimer = watchSilence();
    report(line);
  };
  const unwatch = options.source?.watchProgress?.(onProgress);
  try {
    const lines = await engine.stream("POST", "/images/create", {
      query: { fromImage: name.repository, tag: name.tag },
      headers: registryAuth === "" ? {} : { "x-registry-auth": registryAuth },
      signal: silent.signal,
    });
    for await (const line of jsonLines(lines)) {
      // The status is 200 even if the pull fails later. The stream then contains the error.
      if (at(line, "errorDetail") !== undefined || textAt(line, "error") !== "") {
        const error = textAt(line, "errorDetail", "message") || textAt(line, "error");
        throw new EngineError(500, error);
      }
      onProgress(line);
    }
  } catch (error) {
    if (options.signal.aborted || !silent.signal.aborted) throw error;
    const minutes = PULL_SILENCE_MS / 60_000;
    throw new ExecutorError("temporary", `the registry sent nothing for ${minutes} minutes`);
  } finally {
    unwatch?.();
    release();
    cancelTimer();
  }
}
