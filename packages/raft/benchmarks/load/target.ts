/**
 * A connection that carries many requests at a time. `done` is told whether the request succeeded.
 */
export interface Target {
  put(key: Uint8Array, value: Uint8Array, done: (succeeded: boolean) => void): void;
  /** A linearizable read. */
  get(key: Uint8Array, done: (succeeded: boolean) => void): void;
}

/** A connection that can also watch. */
export interface WatchingTarget extends Target {
  /** Resolves when the watch is in place. Only one write of the key may be under way at a time. */
  watch(key: Uint8Array, onChange: () => void): Promise<void>;
  /** Prepares the lock of this name for the client with the number `owner`. */
  openLock?(name: string, owner: number): Promise<TargetLock>;
}

/** A lock, as one client sees it. */
export interface TargetLock {
  /** Waits until the client holds it. */
  acquire(): Promise<void>;
  release(): Promise<void>;
}

/** Turns a request with a callback into a promise, which rejects if the request fails. */
export function succeeding(
  what: string,
  send: (done: (succeeded: boolean) => void) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    send((succeeded) => (succeeded ? resolve() : reject(new Error(`${what} failed`))));
  });
}
