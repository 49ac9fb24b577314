import { Duplex, type Readable, type Writable } from "node:stream";
import { onAbort } from "../helpers.ts";
import { MACHINE_SILENCE_MS, SSH_TIMEOUT_MS } from "./limits.ts";

/** A machine of a context, reached over ssh or TLS. */
export interface Machine {
  readonly address: { readonly url: string };
  /** Resolves when its node has responded. `signal` ends the attempt. @throws MachineFailure */
  open(signal: AbortSignal): Promise<Tunnel>;
  /** Does what `open` has to wait for before it starts to connect. Never rejects. */
  prepare?(): Promise<unknown>;
  /**
   * Enables interactive prompts, such as for a password. Returns true if they were off until now,
   * so that `open` is worth retrying.
   */
  allowQuestions?(): boolean;
}

/**
 * `login`: ssh could get further by asking the user. `connection`: ssh could not connect, or has
 * lost its connection. `not-installed`: the machine has no node.
 */
export type FailureKind = "login" | "connection" | "not-installed" | "other";

/**
 * A machine could not be reached, or a command failed there. The message names the machine, the
 * cause and the remedy.
 */
export class MachineFailure extends Error {
  readonly kind: FailureKind;

  constructor({ url }: Machine["address"], reason: string, kind: FailureKind = "other") {
    super(`${url}: ${reason}`);
    this.kind = kind;
  }
}

/** The state of a manager that has a leader. */
export const SERVING = "active/manager";

/** Silence is counted in ticks, so the time in which this process was suspended does not count. */
const TICK_MS = 500;

/**
 * A connection to the node of a machine. It emits `state` with each report of the node, `idle`
 * after a request, and `silent` after {@link MACHINE_SILENCE_MS} without activity.
 */
export abstract class Tunnel extends Duplex {
  readonly machine: Machine;
  /**
   * The last state that the node reported, such as `active/manager`. Empty until the first report.
   */
  state = "";
  /** Whether it waits for the next request. */
  isIdle = false;
  readonly #input: Readable;
  readonly #output: Writable;
  #silentMs = 0;

  /**
   * @param input - The data from the node.
   * @param output - Receives the requests.
   */
  protected constructor(machine: Machine, input: Readable, output: Writable) {
    super();
    this.machine = machine;
    this.#input = input;
    this.#output = output;
    const ticker = setInterval(() => this.#tick(), TICK_MS).unref();
    this.once("close", () => clearInterval(ticker));
  }

  get isSilent(): boolean {
    return this.#silentMs >= MACHINE_SILENCE_MS;
  }

  /**
   * Resolves at the first report. `signal` ends the wait, and the connection.
   * @throws MachineFailure
   */
  async untilReady(signal: AbortSignal): Promise<this> {
    const stopListening = onAbort(signal, () =>
      this.destroy(new MachineFailure(this.machine.address, "no answer")),
    );
    try {
      // This listener stays: an idle connection may fail too.
      await new Promise((resolve, reject) => this.once("ready", resolve).on("error", reject));
      return this;
    } finally {
      stopListening();
    }
  }

  report(state: string): void {
    if (this.state === "") setImmediate(() => this.emit("ready"));
    [this.state, this.#silentMs] = [state, 0];
    this.emit("state");
  }

  /** Closes the tunnel with a connection reset, so that the client retries read requests. */
  reset(reason: string): void {
    const failure = new MachineFailure(this.machine.address, reason);
    this.destroy(Object.assign(failure, { code: "ECONNRESET" }));
  }

  /** The client calls this before it uses the connection again. */
  ref(): void {
    this.isIdle = false;
    for (const handle of this.handles()) handle.ref();
  }

  /** The client calls this after a request. An idle connection does not keep the process alive. */
  unref(): void {
    this.isIdle = true;
    for (const handle of this.handles()) handle.unref();
    this.emit("idle");
  }

  override _read(): void {
    this.#input.resume();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.emit("request");
    // The reader notices a connection that has failed.
    this.#output.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#output.end();
    done();
  }

  /** Returns the handles that keep the process alive. */
  protected abstract handles(): readonly { ref(): unknown; unref(): unknown }[];

  /** Whether the current silence has a local cause. */
  protected abstract isBlockedLocally(): boolean;

  /** Call it when data arrives. */
  protected recordActivity(): void {
    this.#silentMs = 0;
  }

  /** Call it when the node has closed its side. */
  protected ended(): void {
    if (this.isIdle) this.destroy();
    else if (this.state !== "") this.push(null);
  }

  #tick(): void {
    if (this.isBlockedLocally()) return;
    this.#silentMs += TICK_MS;
    if (this.#silentMs >= SSH_TIMEOUT_MS) {
      this.reset(`no answer for ${SSH_TIMEOUT_MS / 1_000} s. The machine or its node hangs.`);
    } else if (this.#silentMs % MACHINE_SILENCE_MS === 0) this.emit("silent");
  }
}
