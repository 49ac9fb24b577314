import type { Address } from "../address.ts";
import { TransportError } from "../errors.ts";
import type { Frame } from "../framing/decode.ts";
import { FrameKind } from "../framing/encode.ts";
import { connectionBroke, connectionClosed } from "../internal/failures.ts";
import { FrameQueue } from "../internal/frame-queue.ts";
import { requireQueueCapacity, requireSize } from "../internal/size-checks.ts";
import type { Connection } from "../transport.ts";
import type { FramedSocket, FramedSocketHandler } from "./framed-socket.ts";
import type { NodeSettings } from "./options.ts";

const empty = new Uint8Array(0);

/** Received bytes from which a side that sends nothing shows that it is alive, without a ping. */
const UNANSWERED_BYTES_MAX = 4096;

/**
 * A connection after its handshake.
 *
 * ```text
 * open ──close() or goodbye received──► closing ──socket closed──► gone
 *   └──────────── destroy(), error, timeout ────────────────────────┘
 * ```
 */
export class NodeConnection implements Connection, FramedSocketHandler {
  readonly protocol: string;
  readonly remote: Address;
  readonly keyId: string;
  readonly frames: FrameQueue;
  readonly closed: Promise<TransportError | undefined>;
  readonly #socket: FramedSocket;
  readonly #settings: NodeSettings;
  readonly #gone = Promise.withResolvers<TransportError | undefined>();
  #state: "open" | "closing" | "gone" = "open";
  #reason: TransportError | undefined;
  #closeTimer: NodeJS.Timeout | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(socket: FramedSocket, settings: NodeSettings, protocol: string, keyId = "") {
    this.#socket = socket;
    this.#settings = settings;
    this.protocol = protocol;
    this.keyId = keyId;
    this.remote = socket.remote;
    this.closed = this.#gone.promise;
    this.frames = new FrameQueue(settings.limits);
    this.frames.onSpace = () => this.#resume();
    socket.handler = this;
    if (settings.idlePingMs > 0) {
      this.#idleTimer = setInterval(() => this.#watchIdle(), settings.idlePingMs).unref();
    }
  }

  async send(frame: Uint8Array): Promise<void> {
    const { frameBytesMax, outboundBytesMax } = this.#settings.limits;
    requireSize("frame", frame, frameBytesMax);
    if (this.#state !== "open") throw this.#reason ?? connectionClosed(this.remote);
    requireQueueCapacity(this.#socket.outboundBytes, frame, outboundBytesMax);
    if (!this.#socket.write(FrameKind.data, frame)) await this.#socket.drained();
  }

  setFrameBytesMax(frameBytesMax: number): void {
    this.#socket.setFrameBytesMax(Math.min(frameBytesMax, this.#settings.limits.frameBytesMax));
  }

  async close(): Promise<void> {
    if (this.#state === "open") {
      this.frames.discard();
      this.#sayGoodbye();
    }
    await this.closed;
  }

  destroy(reason?: TransportError): void {
    if (this.#state === "gone") return;
    this.#state = "closing";
    this.#reason ??=
      reason ?? new TransportError("aborted", "the connection was destroyed locally");
    this.frames.discard(this.#reason);
    this.#socket.destroy(this.#reason);
  }

  onFrame({ kind, payload }: Frame): void {
    switch (kind) {
      case FrameKind.data:
        if (this.#state !== "open") return;
        this.frames.push(payload);
        if (this.frames.full && !this.#socket.paused) this.#socket.pause();
        return;
      case FrameKind.ping:
        // Sends a pong only if nothing is queued, so that a peer that pings and does not read uses
        // no memory.
        if (this.#state === "open" && this.#socket.outboundBytes === 0) {
          this.#socket.write(FrameKind.pong, empty);
        }
        return;
      case FrameKind.pong:
        return;
      case FrameKind.goodbye:
        if (this.#state !== "open") return;
        this.frames.finish();
        this.#sayGoodbye();
        return;
      case FrameKind.hello:
      case FrameKind.accept:
        this.#fail(new TransportError("protocol", "the peer sent a second handshake"));
    }
  }

  onGone(error: TransportError | undefined): void {
    clearTimeout(this.#closeTimer);
    clearInterval(this.#idleTimer);
    const clean = this.#state === "closing" && this.#socket.finished;
    const reason = this.#reason ?? (clean ? undefined : (error ?? connectionBroke(this.remote)));
    this.#state = "gone";
    this.#reason = reason;
    this.frames.finish(reason);
    this.#gone.resolve(reason);
  }

  #fail(reason: TransportError): void {
    this.#state = "closing";
    this.#reason ??= reason;
    this.frames.finish(this.#reason);
    this.#socket.destroy(this.#reason);
  }

  #sayGoodbye(): void {
    this.#state = "closing";
    clearInterval(this.#idleTimer);
    this.#socket.write(FrameKind.goodbye, empty);
    this.#socket.end();
    // Reads and drops further data, because the end of the stream comes after it.
    this.#socket.resume();
    this.#closeTimer = setTimeout(() => this.#onCloseTimeout(), this.#settings.closeTimeoutMs);
  }

  #onCloseTimeout(): void {
    if (this.#socket.finished) {
      this.#socket.destroy(undefined);
      return;
    }
    this.#fail(
      new TransportError("timeout", "queued frames could not be sent in time", {
        address: this.remote,
        limit: this.#settings.closeTimeoutMs,
      }),
    );
  }

  #resume(): void {
    if (!this.#socket.paused) return;
    // Restarts the timeout, because nothing was read while the connection was paused.
    this.#socket.lastReceivedMs = performance.now();
    this.#socket.resume();
  }

  #watchIdle(): void {
    if (this.#socket.paused) {
      // While the consumer is slow, the peer's pings are not read. So send pongs without being
      // asked.
      if (this.#socket.outboundBytes === 0) this.#socket.write(FrameKind.pong, empty);
      return;
    }
    const { idlePingMs, idleTimeoutMs } = this.#settings;
    const silentMs = performance.now() - this.#socket.lastReceivedMs;
    if (silentMs >= idleTimeoutMs) {
      // This process may have been suspended: first handle data that has arrived meanwhile.
      setImmediate(() => this.#failIfIdle());
    } else if (silentMs >= (idleTimeoutMs >= 3 * idlePingMs ? idlePingMs : idlePingMs / 2)) {
      // Ping after one full interval, if two more remain for the response; heartbeats at that
      // interval then need no pings. Ping even if frames are queued, because a peer that receives
      // them regularly has no reason to send anything.
      this.#socket.write(FrameKind.ping, empty);
    } else if (this.#socket.unansweredBytes >= UNANSWERED_BYTES_MAX) {
      // On a slow link, the peer's pings can wait behind its data for longer than its timeout.
      if (this.#socket.outboundBytes === 0) this.#socket.write(FrameKind.pong, empty);
    }
  }

  #failIfIdle(): void {
    const limit = this.#settings.idleTimeoutMs;
    if (this.#state !== "open" || this.#socket.paused) return;
    if (performance.now() - this.#socket.lastReceivedMs < limit) return;
    this.#fail(
      new TransportError("timeout", `nothing received from the peer for ${limit} ms`, {
        address: this.remote,
        limit,
      }),
    );
  }
}
