import { type ChildProcess, spawn } from "node:child_process";
import { onAbort } from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../../clock.ts";
import { tryKill } from "../../system/processes.ts";
import { freezerState, freezerValuesOf } from "../pauses/freezer.ts";
import type { Freezer, PauseLock } from "../pauses/pauses.ts";

/**
 * Containers are thawed this long before the limit of their pause, so that a busy machine keeps the
 * limit too.
 */
const THAW_MARGIN_MS = 200;

/** The result of a container pause. */
export interface PauseResult {
  /** How long the containers were frozen. */
  readonly pauseMs: number;
  /** Whether all stayed frozen from the start until the caller ended the pause. */
  readonly hasHeld: boolean;
}

/** An active pause of some containers. */
export interface Pause {
  /** Aborted when the containers run again because the time is up. */
  readonly signal: AbortSignal;
  /** Thaws the containers. Repeated calls return the same result. Never rejects. */
  end(): Promise<PauseResult>;
}

export interface PauseGuardOptions {
  /** The containers to freeze. */
  readonly own: readonly Freezer[];
  /** The containers in `own`, plus those that the user had already paused. */
  readonly all: readonly Freezer[];
  readonly maxMs: number;
  /** The pause lock, which the guard releases after thawing. */
  readonly lock: PauseLock;
  readonly clock: AgentClock;
}

/**
 * A shell script that freezes the cgroups whose freezer files are its arguments. It thaws them
 * after `LIMIT` seconds, when stdin closes, or on a signal, even if the node has died.
 */
const SCRIPT = `
thaw() { for file; do echo "$THAWED" >"$file"; done; kill -9 0; }
trap 'thaw "$@"' TERM HUP INT
exec 3<&0
sleep "$LIMIT" & timer=$!
{ read -r line <&3; kill -9 $timer; } &
for file; do echo "$FROZEN" >"$file" || thaw "$@"; done
wait $timer
thaw "$@"`;

/**
 * Freezes containers through a shell, which thaws them in time even if this process hangs or dies.
 */
export class PauseGuard implements Pause {
  readonly #options: PauseGuardOptions;
  /** The shell begins to thaw after this time, so that the containers run again within `maxMs`. */
  readonly #limitMs: number;
  readonly #shell: ChildProcess;
  readonly #startMs: number;
  readonly #timeUp = new AbortController();
  readonly #cancelTimer: () => void;
  /** Resolves to the length of the pause, when the containers run again. */
  readonly #thawed: Promise<number>;
  #hasExited = false;
  #result: Promise<PauseResult> | undefined;

  constructor(options: PauseGuardOptions) {
    const { own, maxMs, lock, clock } = options;
    this.#options = options;
    this.#limitMs = maxMs - Math.min(THAW_MARGIN_MS, maxMs / 4);
    this.#shell = startShell(own, this.#limitMs);
    this.#startMs = monotonicMs(clock);
    this.#cancelTimer = clock.setTimer(this.#limitMs, () => this.#timeUp.abort());
    this.#thawed = this.#untilThawed();
    onAbort(lock.signal, () => void this.#thaw());
    onAbort(this.signal, () => void this.#thaw());
  }

  get signal(): AbortSignal {
    return this.#timeUp.signal;
  }

  /** Whether the shell has ended, and so freezes nothing any more. */
  get hasExited(): boolean {
    return this.#hasExited;
  }

  areAllFrozen(): Promise<boolean> {
    return this.#areAll(["frozen"]);
  }

  end(): Promise<PauseResult> {
    this.#result ??= this.#end();
    return this.#result;
  }

  async #end(): Promise<PauseResult> {
    this.#cancelTimer();
    // Nothing freezes them a second time, so those that are frozen now have been so all the time.
    const hasHeld = (await this.#areAll(["frozen", "freezing"])) && !this.#hasExited;
    return { hasHeld, pauseMs: await this.#thaw() };
  }

  /**
   * Asks the shell to thaw the containers. If the shell does not react, it is killed, and this
   * process thaws them.
   */
  #thaw(): Promise<number> {
    if (this.#hasExited) return this.#thawed;
    this.#shell.stdin?.destroy();
    const cancelKillTimer = this.#options.clock.setTimer(THAW_MARGIN_MS, () => this.#killShell());
    return this.#thawed.finally(() => cancelKillTimer());
  }

  async #untilThawed(): Promise<number> {
    await new Promise((resolve) => this.#shell.on("exit", resolve).on("error", resolve));
    this.#hasExited = true;
    const untilExitMs = this.#elapsedMs();
    if (untilExitMs >= this.#limitMs) this.#timeUp.abort();
    // The shell's children may have outlived it.
    this.#killShell();
    const wereStillFrozen = await this.#options.lock.release();
    // A shell that has thawed them did so in time, even if this process learns of it late.
    return wereStillFrozen ? this.#elapsedMs() : Math.min(untilExitMs, this.#options.maxMs);
  }

  #killShell(): void {
    if (this.#shell.pid !== undefined) tryKill(-this.#shell.pid);
  }

  #elapsedMs(): number {
    return monotonicMs(this.#options.clock) - this.#startMs;
  }

  async #areAll(states: readonly string[]): Promise<boolean> {
    try {
      const found = await Promise.all(this.#options.all.map(({ file }) => freezerState(file)));
      return found.every((state) => states.includes(state));
    } catch (error) {
      // The copy fails, so the containers need not wait for the limit.
      await this.#thaw();
      throw error;
    }
  }
}

/**
 * The shell gets its own process group: signals for the node must not reach it, and it kills its
 * group when it is done.
 */
function startShell(freezers: readonly Freezer[], limitMs: number): ChildProcess {
  const files = freezers.map(({ file }) => file);
  const env = {
    PATH: process.env["PATH"],
    LIMIT: `${limitMs / 1000}`,
    ...freezerValuesOf(files[0] ?? ""),
  };
  return spawn("/bin/sh", ["-c", SCRIPT, "waggle-pause", ...files], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
    env,
  });
}
