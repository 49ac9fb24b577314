import { type CallTable, type Client, createClient, type Server } from "@waggle/swarm-state/calls";
import { onAbort } from "@waggle/swarm-state/internal";
import { type Connection, isTransportError } from "@waggle/transport";
import { type Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { RPC_CALLS_IN_FLIGHT_MAX } from "../limits.ts";
import { decodeRpcResponse, encodeRpc, type RpcFailure, type RpcResponse } from "./messages.ts";

/** Default timeout of a call to another manager. */
const RPC_CALL_TIMEOUT_MS = 10_000;

/** An error response. The code indicates whether the call had an effect. */
export class RemoteError extends Error {
  override readonly name = "RemoteError";
  readonly code: string;
  readonly remoteName: string;

  constructor(failure: RpcFailure) {
    super(failure.message);
    this.code = failure.code;
    this.remoteName = failure.name;
  }
}

/**
 * The connection ended before the response arrived. If `sent` is true, the call may have been
 * executed.
 */
export class RpcLostError extends Error {
  override readonly name = "RpcLostError";
  readonly code = "unavailable";
  readonly sent: boolean;

  constructor(sent: boolean, options?: { cause?: unknown }) {
    super(
      sent ? "the connection was closed before the response arrived" : "no connection",
      options,
    );
    this.sent = sent;
  }
}

interface PendingCall {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
}

export interface RpcCallOptions {
  /** Default: `RPC_CALL_TIMEOUT_MS`. */
  readonly timeoutMs?: number;
  /** Cancels the call with the same error as a timeout. */
  readonly signal?: AbortSignal;
}

/** The parts of a connection that calls use. */
export type RpcConnection = Pick<Connection, "send" | "frames" | "close" | "destroy">;

/** Calls over one connection, which is opened at the first call and again after it was lost. */
export class RpcClient {
  readonly #dial: () => Promise<RpcConnection>;
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #waiting = new Map<number, PendingCall>();
  #connection: Promise<RpcConnection> | undefined;
  #nextId = 1;
  /** Unfinished calls, including those that wait for the connection. */
  #calls = 0;
  #closed = false;

  constructor(dial: () => Promise<RpcConnection>, clock: Pick<Clock, "setTimer">) {
    this.#dial = dial;
    this.#clock = clock;
  }

  /**
   * @throws RemoteError, RpcLostError, NodeError `timeout` (the call may have been executed) or
   *   `unavailable`.
   */
  async call(method: string, params: unknown, options: RpcCallOptions = {}): Promise<unknown> {
    // Checked before connecting, so that the number of calls that wait for the connection is
    // limited too.
    if (this.#calls >= RPC_CALLS_IN_FLIGHT_MAX) {
      throw new NodeError(
        "unavailable",
        "too many calls are waiting for the leader; try again later",
      );
    }
    const id = this.#nextId++;
    const frame = encodeRpc({ id, method, params });
    this.#calls += 1;
    try {
      const connection = await this.#connect();
      return await this.#exchange(connection, { id, method, frame, options });
    } finally {
      this.#calls -= 1;
    }
  }

  close(): void {
    this.#closed = true;
    void this.#connection?.then((connection) => connection.close()).catch(() => undefined);
  }

  async #exchange(
    connection: RpcConnection,
    call: { id: number; method: string; frame: Uint8Array; options: RpcCallOptions },
  ): Promise<unknown> {
    const { id, method, frame, options } = call;
    const { timeoutMs = RPC_CALL_TIMEOUT_MS, signal } = options;
    const answer = new Promise<unknown>((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
    });
    const giveUp = (): void => {
      this.#settle(id)?.reject(new NodeError("timeout", `no response to ${method} in time`));
    };
    const cancelTimer = this.#clock.setTimer(timeoutMs, giveUp);
    const release = onAbort(signal, giveUp);
    connection.send(frame).catch((cause: unknown) => {
      this.#settle(id)?.reject(new RpcLostError(!isUnsent(cause), { cause }));
    });
    try {
      return await answer;
    } finally {
      cancelTimer();
      release();
    }
  }

  #connect(): Promise<RpcConnection> {
    if (this.#closed) return Promise.reject(new RpcLostError(false));
    if (this.#connection !== undefined) return this.#connection;
    const dialled = this.#dial().then(
      (connection) => {
        void this.#receive(connection, dialled);
        return connection;
      },
      (cause: unknown) => {
        if (this.#connection === dialled) this.#connection = undefined;
        throw new RpcLostError(false, { cause });
      },
    );
    this.#connection = dialled;
    return dialled;
  }

  async #receive(connection: RpcConnection, dialled: Promise<RpcConnection>): Promise<void> {
    let cause: unknown;
    try {
      for await (const frame of connection.frames) this.#answer(decodeRpcResponse(frame));
    } catch (error) {
      cause = error;
      connection.destroy();
    }
    if (this.#connection === dialled) this.#connection = undefined;
    for (const id of [...this.#waiting.keys()]) {
      this.#settle(id)?.reject(new RpcLostError(true, { cause }));
    }
  }

  #answer(response: RpcResponse): void {
    const waiting = this.#settle(response.id);
    if (waiting === undefined) return;
    if ("error" in response) waiting.reject(new RemoteError(response.error));
    else waiting.resolve(response.result);
  }

  #settle(id: number): PendingCall | undefined {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    return waiting;
  }
}

/**
 * Whether the frame was refused before any of it was sent. After other errors, the other side may
 * have received it.
 */
function isUnsent(error: unknown): boolean {
  return isTransportError(error) && error.code === "queue-full";
}

/** A typed client for a table of calls. An invalid response is a NodeError `protocol`. */
export function clientOf<T extends CallTable<T>>(table: T, send: Server): Client<T> {
  return createClient(table, send, (...details) => new NodeError("protocol", ...details));
}

/** Sends each call over a new connection. Errors of `dial` are not wrapped. */
export function overNewConnection(
  dial: () => Promise<RpcConnection>,
  clock: Clock,
  options: RpcCallOptions,
): Server {
  return async (method, params) => {
    const connection = await dial();
    const client = new RpcClient(() => Promise.resolve(connection), clock);
    return client.call(method, params, options).finally(() => client.close());
  };
}
