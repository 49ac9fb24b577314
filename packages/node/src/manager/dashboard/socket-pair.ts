import type { Socket } from "node:net";
import { Duplex } from "node:stream";

/** Two connected ends in memory, with as much of a socket as HTTP needs. */
export function socketPair(): readonly [Socket, Socket] {
  const near: End = new End(() => far);
  const far: End = new End(() => near);
  return [near, far] as unknown as [Socket, Socket];
}

class End extends Duplex {
  readonly #other: () => End;
  /** Completes the other end's write. */
  #onRead: (() => void) | undefined;

  constructor(other: () => End) {
    super();
    this.#other = other;
  }

  setTimeout(): this {
    return this;
  }

  override _read(): void {
    const onRead = this.#onRead;
    this.#onRead = undefined;
    onRead?.();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    const other = this.#other();
    // As on a socket, the reader does not run during the write.
    process.nextTick(() => {
      if (chunk.length === 0 || other.push(chunk)) done();
      else other.#onRead = done;
    });
  }

  override _final(done: () => void): void {
    this.#other().push(null);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    const other = this.#other();
    // After a proper end, the other side may still read what it has got.
    if (this.writableFinished && other.readableLength > 0) other.once("end", () => other.destroy());
    else other.destroy();
    done(error);
  }
}
