import type { Task } from "@waggle/swarm-state";
import type { Fence, FencePort } from "../base/platform.ts";
import type { SimulatedProcess } from "./process.ts";
import type { VirtualTime } from "./time.ts";

/** The fences in the kernel of one host. */
export class SimulatedFences {
  /** How long a change takes to reach the kernel. */
  latencyMs = 5;
  /** The speed of the kernel's clock. */
  clockRate = 1;
  /** Called once, when the node next begins to change its fences. */
  beforeNextApply: (() => void) | undefined;
  /** Called after each change by the node. */
  onChange: (() => void) | undefined;
  /** The fences, by volume. */
  readonly fences = new Map<string, Fence>();
  /** When each timer ends. */
  readonly timers = new Map<Fence["timer"], number>();
  readonly #time: VirtualTime;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  /** Whether a frame of the task can leave it now. */
  letsPass({ addresses = [] }: Task): boolean {
    const closed = [...this.fences.values()]
      .filter(({ timer }) => (this.timers.get(timer) ?? 0) <= this.#time.nowMs)
      .flatMap((fence) => fence.addresses);
    return addresses.length === 0 || addresses.some(({ address }) => !closed.includes(address));
  }

  apply(fence: Fence): void {
    const { timer = "closed" } = this.fences.get(fence.volume) ?? {};
    this.fences.set(fence.volume, fence.timer === "unchanged" ? { ...fence, timer } : fence);
  }

  clear(): void {
    this.fences.clear();
    this.timers.clear();
  }

  /** The fences as one process sees them. It can be frozen or killed around each change. */
  portOf({ clock }: SimulatedProcess): FencePort {
    const change = (work: () => void): Promise<void> =>
      new Promise((resolve) => {
        clock.setTimer(this.latencyMs, () => {
          work();
          this.onChange?.();
          clock.soon(resolve);
        });
      });
    return {
      startTimer: (id, durationMs) =>
        change(() => this.timers.set(id, this.#time.nowMs + durationMs / this.clockRate)),
      apply: (fences, removed) => {
        this.beforeNextApply?.();
        this.beforeNextApply = undefined;
        return change(() => {
          for (const volume of removed) this.fences.delete(volume);
          for (const fence of fences) this.apply(fence);
        });
      },
      clear: () => change(() => this.clear()),
    };
  }
}
