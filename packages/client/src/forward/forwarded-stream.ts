import { Duplex } from "node:stream";
import { ClientError, parseJson } from "../errors.ts";
import { type Frame, KIND } from "./frames.ts";
import { FRAME_BYTES_MAX } from "./limits.ts";

/** Sends a frame of one connection. Calls `onSent` when the frame has left the buffer. */
export type SendFrame = (kind: number, payload?: Buffer, onSent?: () => void) => void;

/**
 * One connection of a {@link Multiplexer}. It sends a frame of data only for a credit, so a slow
 * reader stops no other connection. It emits `credit` for each grant of the other side.
 */
export class ForwardedStream extends Duplex {
  readonly #send: SendFrame;
  /** The frames that have not been read yet. `null` is the end of the data. */
  readonly #unread: (Buffer | null)[] = [];
  #windowFrames = 0;
  /** Frames that the other side may still send. */
  #granted = 0;
  /** Frames that this side may still send. */
  #credit = 0;
  #onCredit: (() => void) | undefined;
  #isReading = false;
  #hasPeerEnded = false;
  #hasPeerReset = false;

  constructor(send: SendFrame) {
    super();
    this.#send = send;
    // The session may fail before the owner listens. The owner still finds the error in `errored`.
    this.on("error", () => undefined);
  }

  /** Whether all data has been sent and received. Some may still be unread. */
  get isComplete(): boolean {
    return this.#hasPeerEnded && this.writableFinished;
  }

  /** Lets the other side send. At most `frames` of its frames are then unread. */
  openWindow(frames: number): void {
    this.#windowFrames = frames;
    this.#grant();
  }

  /** @throws if the protocol does not allow the frame. */
  receive({ kind, payload }: Frame): void {
    if (kind === KIND.credit) {
      this.#credit += payload.readUInt8();
      const resume = this.#onCredit;
      this.#onCredit = undefined;
      resume?.();
      this.emit("credit");
    } else if (kind === KIND.data && this.#granted > 0 && !this.#hasPeerEnded) {
      this.#granted -= 1;
      if (payload.length > 0) this.#unread.push(payload);
    } else if (kind === KIND.end && !this.#hasPeerEnded) {
      this.#hasPeerEnded = true;
      this.#unread.push(null);
    } else if (kind === KIND.reset && !this.#hasPeerReset) this.#receiveReset(payload);
    else throw new RangeError(`unexpected frame of the kind ${kind}`);
    this.#deliver();
  }

  override _read(): void {
    this.#isReading = true;
    this.#deliver();
  }

  override _write(data: Buffer, encoding: string, done: () => void): void {
    if (data.length === 0) done();
    else if (this.#credit === 0) this.#onCredit = () => this._write(data, encoding, done);
    else {
      this.#credit -= 1;
      const sendRest = (): void => this._write(data.subarray(FRAME_BYTES_MAX), encoding, done);
      this.#send(KIND.data, data.subarray(0, FRAME_BYTES_MAX), sendRest);
    }
  }

  override _final(done: () => void): void {
    this.#send(KIND.end, undefined, done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.#hasPeerReset && !this.isComplete) {
      const { status = 0, message = "the connection was closed" } = (error ??
        {}) as Partial<ClientError>;
      this.#send(KIND.reset, Buffer.from(JSON.stringify({ status, message })));
    }
    this.#credit = 0;
    done(error);
  }

  #receiveReset(payload: Buffer): void {
    const { status, message } = parseJson(payload.toString()) as Record<string, unknown>;
    const options = { status: Number(status) };
    const code = options.status > 0 ? "refused" : "interrupted";
    const fail = (): void => void this.destroy(new ClientError(code, String(message), options));
    this.#hasPeerReset = true;
    // A complete response stays readable, also if its sender has not read the whole request.
    if (this.#hasPeerEnded && !this.readableEnded) this.once("end", () => setImmediate(fail));
    else fail();
  }

  #deliver(): void {
    while (this.#isReading && this.#unread.length > 0) {
      // `push` may call `_read`.
      this.#isReading = false;
      if (this.push(this.#unread.shift())) this.#isReading = true;
    }
    this.#grant();
  }

  /** Grants credit in batches of a quarter of the window. */
  #grant(): void {
    const free = this.#windowFrames - this.#granted - this.#unread.length;
    if (free <= 0 || free < this.#windowFrames / 4 || this.destroyed) return;
    this.#granted += free;
    this.#send(KIND.credit, Buffer.of(free));
  }
}
