import { isDeepStrictEqual } from "node:util";
import { oneAtATime, VOLUME_LEASE_MS } from "@waggle/swarm-state/internal";
import { messageOf } from "../../base/errors.ts";
import type { Fence, FencePort, Platform } from "../../base/platform.ts";
import type { LeaseTimer } from "./held-lease.ts";

/** Renewals within this time share a timer of the kernel, because each one runs a program. */
const LEASE_TIMER_REUSE_MS = 3_500;

/** Keeps the kernel's fences as the leases want them, with one change at a time. Never rejects. */
export class KernelFences {
  /** Why the last change has failed. */
  error: string | undefined;
  readonly #port: FencePort;
  readonly #platform: Pick<Platform, "clock" | "random">;
  readonly #wanted: () => readonly Fence[];
  readonly #inTurn = oneAtATime();
  #timer: LeaseTimer | undefined;
  #isClosed = false;
  /** The fences that are known to be in the kernel. */
  #applied: readonly Fence[] | undefined;
  /** The volumes that may have a fence. */
  #volumes: ReadonlySet<string>;

  constructor(
    port: FencePort,
    platform: Pick<Platform, "clock" | "random">,
    wanted: () => readonly Fence[],
  ) {
    this.#port = port;
    this.#platform = platform;
    this.#wanted = wanted;
    this.#volumes = new Set(wanted().map(({ volume }) => volume));
  }

  /** Returns a timer that runs already, for the next request. */
  async startTimer(): Promise<LeaseTimer | undefined> {
    const { clock, random } = this.#platform;
    await this.#change(async () => {
      const startMs = clock.monotonic();
      if (startMs - (this.#timer?.startMs ?? -Infinity) < LEASE_TIMER_REUSE_MS) return;
      const id = Math.floor(random.next() * 2 ** 32);
      await this.#port.startTimer(id, VOLUME_LEASE_MS);
      this.#timer = { id, startMs };
      // Write the fences again even without a renewal, in case another program has deleted them.
      this.#applied = undefined;
    });
    return this.#timer;
  }

  /** Resolves to whether the kernel has the wanted fences. */
  apply(): Promise<boolean> {
    return this.#change(async () => {
      const fences = this.#wanted();
      if (isDeepStrictEqual(fences, this.#applied)) return;
      const volumes = new Set(fences.map(({ volume }) => volume));
      const removed = [...this.#volumes].filter((volume) => !volumes.has(volume));
      // A call that fails may have had its effect.
      this.#applied = undefined;
      this.#volumes = new Set([...volumes, ...removed]);
      if (fences.length === 0) this.#timer = undefined;
      await (fences.length === 0 ? this.#port.clear() : this.#port.apply(fences, removed));
      this.#applied = fences;
      this.#volumes = volumes;
    });
  }

  /** Ends all changes, so that a late response cannot overwrite those of the next member. */
  async close(): Promise<void> {
    await this.#inTurn(() => Promise.resolve((this.#isClosed = true)));
  }

  /** Whether the kernel may have a fence. */
  get exist(): boolean {
    return this.#volumes.size > 0;
  }

  #change(work: () => Promise<void>): Promise<boolean> {
    return this.#inTurn(async () => {
      if (this.#isClosed) return false;
      this.error = await work().then(() => undefined, messageOf);
      return this.error === undefined;
    });
  }
}
