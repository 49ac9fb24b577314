import { Duplex } from "node:stream";
import { Stream } from "../../forward/stream.ts";

/**
 * Makes a connection with a target usable as a stream of Node. `early` was read from it already.
 */
export function toDuplex(upstream: Stream, early?: Buffer): Duplex {
  const adapter = new DuplexStream();
  if (early !== undefined && early.length > 0) adapter.duplex.push(Buffer.from(early));
  Stream.join(adapter, upstream);
  return adapter.duplex;
}

class DuplexStream extends Stream {
  #isPaused = false;
  #hasEnded = false;
  #written: (() => void) | undefined;

  readonly duplex = new Duplex({
    read: () => this.onDrain(),
    writev: (chunks, done) => {
      this.onData(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)));
      if (this.#isPaused) this.#written = done;
      else done();
    },
    final: (done) => {
      this.onEnd();
      done();
    },
    destroy: (error, done) => {
      this.onBroken();
      done(error);
    },
  }).on("error", () => undefined);

  override abort(): void {
    if (!this.#hasEnded || this.duplex.readableEnded) this.duplex.destroy();
    else this.duplex.once("end", () => this.duplex.destroy());
  }

  protected override write(chunk: Buffer): boolean {
    return this.duplex.push(Buffer.from(chunk));
  }

  protected override end(): void {
    this.#hasEnded = true;
    this.duplex.push(null);
  }

  protected override pause(): void {
    this.#isPaused = true;
  }

  protected override resume(): void {
    const done = this.#written;
    this.#isPaused = false;
    this.#written = undefined;
    done?.();
  }
}
