import type { Scheduler } from "@waggle/simkit";

/** CPU time of a node for each kind of work. A TLS handshake makes a stream so expensive. */
export const COSTS_MS = { timer: 0.1, packet: 0.25, kilobyte: 0.5, stream: 8 } as const;

/** How long a process keeps the CPU while others wait. */
const SLICE_MS = 3;
/** Packets that fit into the buffer of a socket. */
const BUFFERED_MAX = 128;
/** Packets that an event loop reads before it runs timers again. */
const READS_MAX = 32;

/** The inputs of one node that wait for the CPU. */
export class Process {
  readonly timers: (() => void)[] = [];
  readonly arrivals: (() => void)[] = [];
  /** CPU time that the last input still needs. */
  debtMs = 0;
  #turn: (() => void)[] = [];

  get isBusy(): boolean {
    return this.debtMs > 0 || this.#turn.length + this.timers.length + this.arrivals.length > 0;
  }

  get isFull(): boolean {
    return this.arrivals.length >= BUFFERED_MAX;
  }

  /**
   * Works for at most one slice, and returns the CPU time. As in an event loop, timers come before
   * arrivals.
   */
  work(): number {
    let usedMs = 0;
    while (usedMs < SLICE_MS && this.isBusy) {
      if (this.#turn.length === 0 && this.debtMs === 0) {
        this.#turn = [...this.timers.splice(0), ...this.arrivals.splice(0, READS_MAX)];
      }
      if (this.debtMs === 0) this.#turn.shift()?.();
      const paidMs = Math.min(this.debtMs, SLICE_MS - usedMs);
      this.debtMs -= paidMs;
      usedMs += paidMs;
    }
    return usedMs;
  }
}

/** A CPU that processes get in turns. */
export class Cpu {
  /** Its speed, as a share of one core. */
  cores: number;
  usedMs = 0;
  readonly #scheduler: Scheduler;
  readonly #waiting = new Set<Process>();
  #isRunning = false;

  constructor(scheduler: Scheduler, cores: number) {
    this.#scheduler = scheduler;
    this.cores = cores;
  }

  wake(process: Process): void {
    this.#waiting.add(process);
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#scheduler.schedule(0, () => this.#run());
  }

  #run(): void {
    const [process] = this.#waiting;
    this.#isRunning = process !== undefined;
    if (process === undefined) return;
    const usedMs = process.work();
    this.usedMs += usedMs;
    this.#waiting.delete(process);
    if (process.isBusy) this.#waiting.add(process);
    this.#scheduler.schedule(usedMs / this.cores, () => this.#run());
  }
}
