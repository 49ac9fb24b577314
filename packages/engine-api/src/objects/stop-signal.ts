import type { ServiceSpec } from "@waggle/swarm-state";
import { DEFAULT_STOP_SIGNAL, executorFor, EXPLICIT_SIGTERM } from "@waggle/swarm-state/internal";
import { type Codec, convert } from "../json/codec.ts";
import { text } from "../json/values.ts";

export const stopSignal: Codec<string> = convert<string, string>(text, {
  read: (signal) => signal,
  write: (signal) => (signal === EXPLICIT_SIGTERM ? "SIGTERM" : signal),
});

/**
 * Treats a client's `SIGTERM` as overriding the image's stop signal. If the service already has it
 * as a default, it stays a default, because clients send back what they read.
 */
export function withChosenSignal(spec: ServiceSpec, before?: ServiceSpec): ServiceSpec {
  const { container } = spec.task;
  const isChosen =
    container.stopSignal === DEFAULT_STOP_SIGNAL &&
    before?.task.container.stopSignal !== DEFAULT_STOP_SIGNAL &&
    executorFor(container.image) === "docker";
  if (!isChosen) return spec;
  return {
    ...spec,
    task: { ...spec.task, container: { ...container, stopSignal: EXPLICIT_SIGTERM } },
  };
}
