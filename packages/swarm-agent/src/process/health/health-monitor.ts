import type { HealthCheck } from "@waggle/swarm-state";
import { sleep, withDeadline } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../../clock.ts";
import { checkEarly } from "../../execution/early-checks.ts";

/** What a run of the check returned. */
export interface ProbeResult {
  readonly isHealthy: boolean;
  readonly output: string;
}

/** Runs the check once. Must end soon after `signal` is aborted, and never reject. */
export type Probe = (signal: AbortSignal) => Promise<ProbeResult>;

/** The same as in Docker. */
const DEFAULTS = {
  intervalMs: 30_000,
  timeoutMs: 30_000,
  startIntervalMs: 5_000,
  retries: 3,
} as const;

export interface HealthMonitorOptions {
  readonly check: HealthCheck;
  readonly probe: Probe;
  readonly clock: AgentClock;
  /**
   * Whether the check also runs often until its first success. Only a success of these runs counts.
   * Default: false.
   */
  readonly checksEarly?: boolean | undefined;
  /** Called when the status changes. */
  readonly onChange: () => void;
}

/** Whether the spec has a check. `NONE` disables that of an image, which processes do not have. */
export function hasHealthCheck(check: HealthCheck | undefined): check is HealthCheck {
  const [kind = "NONE"] = check?.test ?? [];
  return kind !== "NONE";
}

/** Repeats the health check of a task, with the rules of Docker. */
export class HealthMonitor {
  /** `starting` until the first success. */
  status: "starting" | "healthy" | "unhealthy" = "starting";
  /** The output of the last failed run. */
  output = "";
  readonly #options: HealthMonitorOptions;
  readonly #closed = new AbortController();
  #failures = 0;
  #wasHealthy = false;

  constructor(options: HealthMonitorOptions) {
    this.#options = options;
    void this.#run();
    if (options.checksEarly === true && options.check.startIntervalMs === 0) void this.#runEarly();
  }

  async #runEarly(): Promise<void> {
    const passes = async (): Promise<boolean> =>
      this.status !== "starting" || (await this.#probe()).isHealthy;
    const hasPassed = await checkEarly(passes, this.#options.clock, this.#closed.signal);
    if (hasPassed && this.status === "starting") this.#count({ isHealthy: true, output: "" }, true);
  }

  async #run(): Promise<void> {
    const { check, clock } = this.#options;
    const { signal } = this.#closed;
    let hasStartEnded = check.startPeriodMs === 0;
    const cancelStartPeriod = clock.setTimer(check.startPeriodMs, () => {
      hasStartEnded = true;
    });
    const isInStartPeriod = (): boolean => this.status === "starting" && !hasStartEnded;
    const isClosed = (): boolean => signal.aborted;
    // A task that has never been healthy may still become healthy.
    while (!isClosed() && !(this.status === "unhealthy" && this.#wasHealthy)) {
      const intervalMs = isInStartPeriod()
        ? check.startIntervalMs || DEFAULTS.startIntervalMs
        : check.intervalMs || DEFAULTS.intervalMs;
      await sleep(clock, intervalMs, signal);
      if (isClosed()) break;
      const isForgiven = isInStartPeriod();
      const result = await this.#probe();
      if (!isClosed()) this.#count(result, isForgiven);
    }
    cancelStartPeriod();
  }

  /** Stops a running check. */
  close(): void {
    this.#closed.abort();
  }

  async #probe(): Promise<ProbeResult> {
    const { check, clock, probe } = this.#options;
    const timeoutMs = check.timeoutMs || DEFAULTS.timeoutMs;
    const run = async (signal: AbortSignal): Promise<ProbeResult> => {
      const result = await probe(signal);
      if (!signal.aborted) return result;
      return { isHealthy: false, output: `the check took longer than ${timeoutMs / 1000} s` };
    };
    return withDeadline(clock, timeoutMs, run, this.#closed.signal);
  }

  #count({ isHealthy, output }: ProbeResult, isForgiven: boolean): void {
    const before = this.status;
    if (isHealthy) {
      this.#failures = 0;
      this.#wasHealthy = true;
      this.status = "healthy";
    } else if (!isForgiven) {
      this.#failures += 1;
      this.output = output;
      const retries = this.#options.check.retries || DEFAULTS.retries;
      if (this.#failures >= retries) this.status = "unhealthy";
    }
    if (this.status !== before) this.#options.onChange();
  }
}
