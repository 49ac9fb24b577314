import type { Silence } from "@waggle/swarm-manager";

/** As `Silence.endedAgoMs` defines it. */
const SILENCE_MS = 2_000;

/** Implements `GossipPort.silence`. */
export interface SilenceMeter {
  /** Call it for each packet of gossip that arrives. */
  readonly heard: () => void;
  readonly silence: () => Silence;
}

/** `now` returns monotonic milliseconds that include the time while the machine is suspended. */
export function createSilenceMeter(now: () => number): SilenceMeter {
  let heardAtMs = now();
  let endedAtMs = -Infinity;
  return {
    heard: () => {
      const nowMs = now();
      if (nowMs - heardAtMs >= SILENCE_MS) endedAtMs = nowMs;
      heardAtMs = nowMs;
    },
    silence: () => ({ currentMs: now() - heardAtMs, endedAgoMs: now() - endedAtMs }),
  };
}
