import type { Socket } from "node:net";

const INITIAL_BYTES = 65_536;

/** Joins what is written to a socket in one turn of the event loop into one write. */
export class Outbox {
  readonly #socket: Socket;
  #buffer = Buffer.allocUnsafeSlow(INITIAL_BYTES);
  #length = 0;
  #scheduled = false;
  readonly #flush = (): void => {
    this.#scheduled = false;
    this.flush();
  };

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  /**
   * Where the next `bytes` bytes go, from {@link position} on; they leave at the end of the turn.
   */
  reserve(bytes: number): Buffer {
    if (this.#length + bytes > this.#buffer.byteLength) {
      const larger = Math.max(2 * this.#buffer.byteLength, this.#length + bytes);
      const buffer = Buffer.allocUnsafeSlow(larger);
      this.#buffer.copy(buffer, 0, 0, this.#length);
      this.#buffer = buffer;
    }
    if (!this.#scheduled) {
      this.#scheduled = true;
      // After the microtasks of this turn, in which answers come one after the other.
      process.nextTick(this.#flush);
    }
    return this.#buffer;
  }

  get position(): number {
    return this.#length;
  }

  /** Says that so many reserved bytes were written. */
  commit(bytes: number): void {
    this.#length += bytes;
  }

  flush(): void {
    if (this.#length === 0 || this.#socket.destroyed) return;
    this.#socket.write(this.#buffer.subarray(0, this.#length));
    this.#length = 0;
    // What the kernel took at once may be written over.
    if (this.#socket.writableLength > 0) this.#buffer = Buffer.allocUnsafeSlow(INITIAL_BYTES);
  }
}
