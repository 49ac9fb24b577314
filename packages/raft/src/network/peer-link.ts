import type { Message, NodeId } from "@waggle/raft-core";
import type { Clock } from "../clock.ts";
import { type PeerConnection, RAFT_PROTOCOL } from "./connection.ts";
import type { ResolvedOptions } from "../options.ts";
import { createMessageEncoder, encodedMessageSize } from "@waggle/raft-core/codec";
import { invalidArgument, RaftNodeError } from "../errors.ts";
import { isBytes, typeNameOf } from "../internal/is-bytes.ts";
import { onAbort } from "../internal/on-abort.ts";
import { orAborted } from "../internal/or-aborted.ts";
import {
  DIAL_TIMEOUT_MS,
  FRAME_BYTES_TARGET,
  HELLO_TIMEOUT_MS,
  OUTBOUND_BYTES_MAX,
  REDIAL_MS_MAX,
  REDIAL_MS_MIN,
  REFUSED_REDIAL_MS,
} from "../limits.ts";
import {
  decodeNonMemberNotice,
  encodeHello,
  encodeMessages,
  type NonMemberNotice,
} from "./frames.ts";
import { decodeReport, type ReportExchange, wrapReport } from "./report.ts";

/** Dependencies of a link. */
export interface LinkDependencies {
  readonly options: Pick<ResolvedOptions, "id" | "dial" | "clock" | "random" | "logger">;
  readonly reports?: ReportExchange | undefined;
  /** Messages to the peer were lost. */
  readonly onUnreachable: (peer: NodeId) => void;
  /** The peer reports that this node is not a member. */
  readonly onNonMemberNotice: (peer: NodeId, notice: NonMemberNotice) => void;
}

/**
 * Opens a connection and sends the hello frame. Ends after a timeout or when `stop` aborts. Removes
 * its listeners from `stop`, because a peer that is down is dialled repeatedly.
 */
export async function dialPeer(
  { options, reports }: Pick<LinkDependencies, "options" | "reports">,
  peer: NodeId,
  { protocol, stop }: { readonly protocol: string; readonly stop: AbortSignal },
): Promise<PeerConnection> {
  const controller = new AbortController();
  const giveUp = (): void => {
    controller.abort(new RaftNodeError("timeout", "the dial timed out, or the node stopped"));
  };
  const cancel = options.clock.setTimer(DIAL_TIMEOUT_MS, giveUp);
  const release = onAbort(stop, giveUp);
  try {
    const connection = await dialUntil(
      options.dial(peer, protocol, { signal: controller.signal }),
      controller.signal,
    );
    try {
      const groupId = protocol === RAFT_PROTOCOL ? undefined : reports?.groupId;
      await connection.send(encodeHello({ from: options.id, to: peer, groupId }));
      controller.signal.throwIfAborted();
      return connection;
    } catch (error) {
      connection.destroy();
      throw error;
    }
  } finally {
    cancel();
    release();
  }
}

// Waits for a dial, and enforces the timeout even if the dial ignores its signal. Closes a
// connection that arrives too late.
function dialUntil(dialing: Promise<PeerConnection>, signal: AbortSignal): Promise<PeerConnection> {
  dialing.then(
    (connection) => {
      if (signal.aborted) connection.destroy();
    },
    () => undefined,
  );
  return orAborted(dialing, signal);
}

/**
 * Messages to one peer in one lane. Connects when there is something to send. If that fails, it
 * drops the queue: Raft repeats what matters.
 */
export class PeerLink {
  readonly peer: NodeId;
  readonly #deps: LinkDependencies;
  readonly #stop = new AbortController();
  readonly #encoder = createMessageEncoder();
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #isProbeDue = false;
  #connection: PeerConnection | undefined;
  /** The last report that was sent on the connection. */
  #sentReport: Uint8Array | undefined;
  #running: Promise<void> | undefined;
  #redialMs = REDIAL_MS_MIN;
  #redialAt = -Infinity;
  #closing = false;

  constructor(peer: NodeId, deps: LinkDependencies) {
    this.peer = peer;
    this.#deps = deps;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get connected(): boolean {
    return this.#connection !== undefined;
  }

  send(message: Message): void {
    if (this.#closing || this.#isBackingOff) return;
    const full = this.#queuedBytes + encodedMessageSize(message) > OUTBOUND_BYTES_MAX;
    if (full && this.#queue.length > 0) return;
    const bytes = this.#encoder.encode(message);
    this.#queue.push(bytes);
    this.#queuedBytes += bytes.byteLength;
    this.#running ??= this.#run();
  }

  /**
   * Sends a frame without messages. The peer answers only if it does not count this node as a
   * member.
   */
  probeMembership(): void {
    if (this.#closing || this.#isBackingOff) return;
    this.#isProbeDue = true;
    this.#running ??= this.#run();
  }

  /** Sends the current report without waiting for a message, if the link is connected. */
  sendReport(current: Uint8Array): void {
    if (this.connected && current !== this.#sentReport) this.probeMembership();
  }

  /** Dials again without delay, because a message from the peer arrived. */
  wake(): void {
    if (this.#connection === undefined) this.#redialAt = -Infinity;
  }

  /** Sends queued messages if connected, then closes. */
  async close(): Promise<void> {
    this.#closing = true;
    if (this.#connection === undefined) this.#stop.abort();
    await this.#running;
    await this.#connection?.close().catch(() => undefined);
  }

  destroy(): void {
    this.#closing = true;
    this.#stop.abort();
    this.#connection?.destroy();
  }

  async #run(): Promise<void> {
    try {
      while (this.#queue.length > 0 || this.#isProbeDue) {
        const connection = this.#connection ?? (await this.#connect());
        this.#isProbeDue = false;
        await connection.send(this.#nextFrame());
      }
    } catch (error) {
      this.#onConnectionLost(error);
    }
    this.#running = undefined;
  }

  async #connect(): Promise<PeerConnection> {
    const target = { protocol: RAFT_PROTOCOL, stop: this.#stop.signal };
    const connection = await dialPeer(this.#deps, this.peer, target);
    this.#connection = connection;
    this.#sentReport = undefined;
    this.#redialMs = REDIAL_MS_MIN;
    void Promise.allSettled([connection.closed]).then(() => {
      if (this.#connection !== connection) return;
      this.#connection = undefined;
      if (!this.#closing) this.#deps.onUnreachable(this.peer);
    });
    void this.#readResponses(connection);
    return connection;
  }

  // Reads the peer's responses. They are rare, but a closed connection is only detected while
  // reading.
  async #readResponses(connection: PeerConnection): Promise<void> {
    const { reports, onNonMemberNotice } = this.#deps;
    try {
      for await (const frame of connection.frames) {
        const report = decodeReport(frame);
        if (report === undefined) {
          onNonMemberNotice(this.peer, decodeNonMemberNotice(frame));
          continue;
        }
        const isAdmitted = reports?.receive(this.peer, report) ?? true;
        // A refusal proves nothing about the address, unless both sides have a group id.
        const { groupId } = report.record;
        if (isAdmitted || (groupId !== undefined && reports?.groupId !== undefined)) {
          connection.onPeerGroup?.(groupId);
        }
        if (!isAdmitted) {
          // Another process has the peer's address. The next dial may find a corrected one.
          this.#redialAt = this.#now() + REFUSED_REDIAL_MS;
          connection.destroy();
          return;
        }
      }
    } catch {
      // The error is also reported through `closed`.
      connection.destroy();
    }
  }

  #onConnectionLost(error: unknown): void {
    this.#queue = [];
    this.#queuedBytes = 0;
    this.#isProbeDue = false;
    this.#connection?.destroy();
    this.#connection = undefined;
    const { options, onUnreachable } = this.#deps;
    const jitter = 0.5 + options.random();
    this.#redialAt = this.#now() + this.#redialMs * jitter;
    this.#redialMs = Math.min(this.#redialMs * 2, REDIAL_MS_MAX);
    if (this.#closing) return;
    options.logger.debug("could not connect to a peer", { peer: this.peer, error });
    onUnreachable(this.peer);
  }

  #nextFrame(): Uint8Array {
    let bytes = 0;
    let count = 0;
    for (const message of this.#queue) {
      if (count > 0 && bytes + message.byteLength > FRAME_BYTES_TARGET) break;
      bytes += message.byteLength;
      count += 1;
    }
    this.#queuedBytes -= bytes;
    const messages = this.#queue.splice(0, count);
    const report = this.#deps.reports?.current;
    if (report !== undefined && report !== this.#sentReport) {
      const ends = { from: this.#deps.options.id, to: this.peer };
      messages.unshift(this.#encoder.encode(wrapReport(ends, report)));
      this.#sentReport = report;
    }
    return encodeMessages(messages);
  }

  /** Not connected, and the next dial is not due yet. */
  get #isBackingOff(): boolean {
    return this.#connection === undefined && this.#now() < this.#redialAt;
  }

  #now(): number {
    return this.#deps.options.clock.now();
  }
}

/**
 * Reads the peer's first frame. Closes a connection that sends none in time, because it counts
 * against the connection limit.
 */
export async function firstFrame(
  connection: PeerConnection,
  frames: AsyncIterator<Uint8Array>,
  clock: Clock,
): Promise<IteratorResult<Uint8Array>> {
  const first = await frames
    .next()
    .finally(clock.setTimer(HELLO_TIMEOUT_MS, () => connection.destroy()));
  if (first.done === true || isBytes(first.value)) return first;
  throw invalidArgument(`a frame must be a Uint8Array, not ${typeNameOf(first.value)}`);
}
