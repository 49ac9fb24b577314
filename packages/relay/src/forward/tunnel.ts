import type { Socket } from "node:net";
import { BUFFER_BYTES_MAX, KEEP_ALIVE_MS } from "../limits.ts";
import type { Protocol } from "../types.ts";
import { encodeFrame, FRAME, FrameReader } from "./frames.ts";
import { Stream } from "./stream.ts";

/** The longest payload that is needed as a whole: a datagram. */
const MESSAGE_BYTES_MAX = 65_535;

export interface TunnelOwner {
  /** The tunnel is free for another connection. */
  readonly onIdle: (tunnel: Tunnel) => void;
  /** The peer asks for a target. Respond with `accept` or `refuse`. */
  readonly onOpen?: (tunnel: Tunnel, targetId: string) => void;
  readonly onClose: (tunnel: Tunnel) => void;
}

/**
 * A TLS connection between two relays; see `frames.ts`. It is used for many connections, one after
 * the other. So a client seldom waits for a handshake, and a slow client delays no other.
 */
export class Tunnel {
  readonly socket: Socket;
  readonly #owner: TunnelOwner;
  readonly #reader = new FrameReader((type, piece, isLast) => this.#piece(type, piece, isLast));
  #pieces: Buffer[] = [];
  #piecesBytes = 0;
  #stream: TunnelStream | undefined;
  /** Whether this side has yet to respond to an `open`. */
  #isOpenPending = false;

  /** The caller passes the socket's bytes to {@link receive}. */
  constructor(socket: Socket, owner: TunnelOwner) {
    this.socket = socket;
    this.#owner = owner;
    socket.setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS);
    socket.on("drain", () => this.#stream?.drained());
    socket.on("error", () => undefined);
    socket.on("end", () => socket.destroy());
    socket.on("close", () => {
      owner.onClose(this);
      this.#stream?.broken();
    });
  }

  get isIdle(): boolean {
    return !this.#isOpenPending && this.#stream === undefined;
  }

  receive(chunk: Buffer): void {
    this.#reader.push(chunk);
  }

  /** Asks the peer for a target. */
  open(targetId: string, protocol: Protocol): TunnelStream {
    this.socket.write(encodeFrame(FRAME.open, Buffer.from(targetId)));
    this.#stream = new TunnelStream(this, protocol, "asking");
    return this.#stream;
  }

  accept(protocol: Protocol): TunnelStream {
    this.#answer(FRAME.accept);
    this.#stream = new TunnelStream(this, protocol, "open");
    if (this.socket.destroyed) this.#stream.broken();
    return this.#stream;
  }

  refuse(): void {
    this.#answer(FRAME.refuse);
    this.release(true);
  }

  /** Called by the stream when it no longer needs the tunnel. */
  release(isReusable: boolean): void {
    this.#stream = undefined;
    this.socket.resume();
    if (this.socket.destroyed) return;
    if (isReusable) this.#owner.onIdle(this);
    else this.socket.end();
  }

  #answer(type: number): void {
    this.#isOpenPending = false;
    this.socket.write(encodeFrame(type));
  }

  #piece(type: number, piece: Buffer, isLast: boolean): void {
    if (this.socket.destroyed) return;
    const isStreamed = type === FRAME.data && this.#stream?.protocol === "tcp";
    if (isStreamed || (isLast && this.#pieces.length === 0)) {
      this.#frame(type, piece);
      return;
    }
    this.#pieces.push(Buffer.from(piece));
    this.#piecesBytes += piece.length;
    if (this.#piecesBytes > MESSAGE_BYTES_MAX) this.socket.destroy();
    else if (isLast) {
      this.#piecesBytes = 0;
      this.#frame(type, Buffer.concat(this.#pieces.splice(0)));
    }
  }

  #frame(type: number, payload: Buffer): void {
    const { onOpen } = this.#owner;
    if (type === FRAME.open && onOpen !== undefined && this.isIdle) {
      this.#isOpenPending = true;
      onOpen(this, payload.toString());
    } else if (this.#stream?.take(type, payload) !== true) this.socket.destroy();
  }
}

/** The connection or flow that a tunnel currently carries. */
export class TunnelStream extends Stream {
  readonly protocol: Protocol;
  readonly #tunnel: Tunnel;
  /** After `released`, the tunnel belongs to another stream. */
  #state: "asking" | "open" | "released";
  #onAnswer: ((isOpen: boolean) => void) | undefined;
  readonly #isDialer: boolean;
  #sentBytes = 0;
  #hasSentEnd = false;
  #hasReceivedEnd = false;

  constructor(tunnel: Tunnel, protocol: Protocol, state: "asking" | "open") {
    super();
    this.#tunnel = tunnel;
    this.protocol = protocol;
    this.#state = state;
    this.#isDialer = state === "asking";
  }

  /** Calls back once, with whether the peer has reached the target. */
  whenOpen(done: (isOpen: boolean) => void): void {
    this.#onAnswer = done;
  }

  /** Takes a frame of the peer. Returns false if the protocol does not allow it now. */
  take(type: number, payload: Buffer): boolean {
    if (this.#state === "asking") {
      if (type === FRAME.accept) this.#state = "open";
      else if (type === FRAME.refuse) this.#release();
      else return false;
      this.#answered(type === FRAME.accept);
    } else if (this.#hasReceivedEnd) return false;
    else if (type === FRAME.data) this.onData(payload);
    else if (type === FRAME.end) {
      this.#hasReceivedEnd = true;
      if (this.#hasSentEnd) this.#release();
      this.onEnd();
    } else return false;
    return true;
  }

  drained(): void {
    this.onDrain();
  }

  broken(): void {
    this.onBroken();
    this.#answered(false);
  }

  override write(chunk: Buffer): boolean {
    if (this.#hasSentEnd) return true;
    const { socket } = this.#tunnel;
    this.#sentBytes += chunk.length;
    return socket.write(encodeFrame(FRAME.data, chunk)) || socket.writableLength < BUFFER_BYTES_MAX;
  }

  override abort(): void {
    if (this.#state === "released") return;
    if (this.#hasSentEnd) this.#tunnel.socket.destroySoon();
    else this.#tunnel.socket.destroy();
  }

  protected override end(): void {
    if (this.#hasSentEnd) return;
    this.#hasSentEnd = true;
    this.#tunnel.socket.write(encodeFrame(FRAME.end));
    if (this.#hasReceivedEnd) this.#release();
  }

  protected override pause(): void {
    if (this.#state !== "released") this.#tunnel.socket.pause();
  }

  protected override resume(): void {
    if (this.#state !== "released") this.#tunnel.socket.resume();
  }

  #release(): void {
    this.#state = "released";
    // After this much data, the peer may have stopped reading until a slow target takes it. The
    // next client would wait.
    const mayBeBlocked = this.#isDialer && this.#sentBytes >= BUFFER_BYTES_MAX;
    this.#tunnel.release(!mayBeBlocked);
  }

  #answered(isOpen: boolean): void {
    const done = this.#onAnswer;
    this.#onAnswer = undefined;
    done?.(isOpen);
  }
}
