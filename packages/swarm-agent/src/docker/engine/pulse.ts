import { repeat } from "../../internal/repeat.ts";
import { ENGINE_SILENCE_MS, PING_INTERVAL_MS } from "../limits.ts";
import type { EngineContext } from "./client.ts";
import { EngineError } from "./errors.ts";

export const SILENT: string =
  "the Docker Engine has not answered" + ` for ${ENGINE_SILENCE_MS / 1000} s: restart it`;

export interface PulseOptions extends EngineContext {
  readonly signal: AbortSignal;
  readonly onChange: (isSilent: boolean) => void;
}

/**
 * Finds a frozen Engine, whose connections stay open. Its calls then fail at once, like those of an Engine that is down.
 * A busy Engine is not silent: an answer to any call counts.
 */
export async function watchPulse({ engine, clock, signal, onChange }: PulseOptions): Promise<void> {
  let answers = engine.answers();
  // Counted in intervals, so that time in which this process was frozen does not count.
  let silentMs = 0;
  let isSilent = false;
  let ping: Promise<void> | undefined;
  const judge = (): void => {
    if (engine.answers() !== answers) silentMs = 0;
    answers = engine.answers();
    const wasSilent = isSilent;
    isSilent = silentMs >= ENGINE_SILENCE_MS;
    // An Engine that refuses connections needs no help to fail, and may be back at any moment.
    engine.failCalls(isSilent && ping !== undefined ? new EngineError(0, SILENT) : undefined);
    if (isSilent !== wasSilent && !signal.aborted) onChange(isSilent);
  };
  await repeat({ clock, intervalMs: PING_INTERVAL_MS, signal }, () => {
    silentMs += PING_INTERVAL_MS;
    judge();
    ping ??= engine.ping(signal).then(() => {
      ping = undefined;
      if (!signal.aborted) judge();
    });
  });
  engine.failCalls(undefined);
}
