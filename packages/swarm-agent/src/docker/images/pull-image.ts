import type { AgentTimer } from "../../clock.ts";
import { ExecutorError } from "../../errors.ts";
import { forwardAbort } from "../../internal/forward-abort.ts";
import type { EngineContext } from "../engine/client.ts";
import { EngineError } from "../engine/errors.ts";
import { jsonLines } from "../engine/json-lines.ts";
import { at, textAt } from "../engine/json.ts";
import { PULL_SILENCE_MS } from "../limits.ts";
import type { ImageName } from "./image-name.ts";
import { createReporter } from "./pull-progress.ts";

export interface PullOptions extends EngineContext {
  readonly name: ImageName;
  /** The header `X-Registry-Auth`. Empty: none. */
  readonly registryAuth: string;
  readonly signal: AbortSignal;
  /** Called every few seconds with the progress, e.g. `: 12 of 57 MB`. */
  readonly report: (text: string) => void;
}

/** Pulls an image. @throws EngineError; ExecutorError `temporary`. */
export async function pullImage(options: PullOptions): Promise<void> {
  const { engine, clock, name, registryAuth } = options;
  const silent = new AbortController();
  const watchSilence = (): AgentTimer => clock.setTimer(PULL_SILENCE_MS, () => silent.abort());
  let timer = watchSilence();
  const release = forwardAbort(options.signal, silent);
  try {
    const lines = await engine.stream("POST", "/images/create", {
      query: { fromImage: name.repository, tag: name.tag },
      headers: registryAuth === "" ? {} : { "x-registry-auth": registryAuth },
      signal: silent.signal,
    });
    const report = createReporter(clock, options.report);
    for await (const line of jsonLines(lines)) {
      timer.cancel();
      timer = watchSilence();
      // The status is 200 even if the pull fails later. The stream then contains the error.
      if (at(line, "errorDetail") !== undefined || textAt(line, "error") !== "") {
        const error = textAt(line, "errorDetail", "message") || textAt(line, "error");
        throw new EngineError(500, error);
      }
      report(line);
    }
  } catch (error) {
    if (options.signal.aborted || !silent.signal.aborted) throw error;
    const minutes = PULL_SILENCE_MS / 60_000;
    throw new ExecutorError("temporary", `the registry sent nothing for ${minutes} minutes`);
  } finally {
    release();
    timer.cancel();
  }
}
