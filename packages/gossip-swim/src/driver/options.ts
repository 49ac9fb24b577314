import type { CoreEvent } from "../events.ts";
import type { SwimHooks } from "../hooks.ts";
import type { RandomSource, SwimOptions } from "../options.ts";
import type { Metrics } from "./metrics.ts";
import type { ClockPort, DatagramPort, StreamPort } from "./ports.ts";

/** Options of the core, and the ports that it uses. */
export interface SwimDriverOptions extends Omit<
  SwimOptions,
  "random" | "hooks" | "onHookError" | "known" | "directory"
> {
  readonly datagrams: DatagramPort;
  readonly streams: StreamPort;
  /** Default: the system clock. */
  readonly clock?: ClockPort | undefined;
  /** Default: `Math.random`. */
  readonly random?: RandomSource | undefined;
  /** Use `serve` to answer requests of other members. */
  readonly hooks?: Omit<SwimHooks, "onExtension"> | undefined;
  /** Where to register metrics. Default: none are recorded. */
  readonly metrics?: Metrics | undefined;
  /** Called for events about this node: stalls, accusations, name conflicts. Default: ignored. */
  readonly onCoreEvent?: ((event: CoreEvent) => void) | undefined;
  /**
   * Called when a listener, a hook, `onCoreEvent`, `metrics` or a `serve` handler throws, rejects
   * or returns something wrong, and for faulty port implementations. The driver continues. Default:
   * a process warning.
   */
  readonly onListenerError?: ((error: unknown) => void) | undefined;
}
