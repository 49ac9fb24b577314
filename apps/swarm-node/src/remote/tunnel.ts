import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { Duplex } from "node:stream";
import { SSH_SILENCE_MS, SSH_TIMEOUT_MS } from "../limits.ts";
import { SshFailure } from "./ssh-failure.ts";
import { type Ssh, type SshProcess, withSwarmNode } from "./ssh.ts";

/** Silence is counted in ticks, so the time in which this process was suspended does not count. */
const TICK_MS = 500;

/**
 * A connection to a node through `ssh … swarm-node dial-stdio`. It emits `state` with each report of the node, `idle`
 * after a request, and `silent` after {@link SSH_SILENCE_MS} without a sign of life.
 */
export class Tunnel extends Duplex {
  readonly ssh: Ssh;
  /** The node's last report, such as `active/manager`. Empty before the first. */
  state = "";
  /** Whether it waits for the next request. */
  isIdle = false;
  readonly #child: SshProcess["child"];
  readonly #ticker: NodeJS.Timeout;
  #silentMs = 0;

  /** Resolves when the node has answered. `signal` ends the attempt. @throws SshFailure */
  static async open(ssh: Ssh, signal: AbortSignal): Promise<Tunnel> {
    const script = `${withSwarmNode(ssh.address)} exec swarm-node dial-stdio`;
    const tunnel = new Tunnel(ssh, await ssh.start(script));
    const abort = (): void => void tunnel.destroy(new SshFailure(ssh.address, "no answer"));
    signal.addEventListener("abort", abort);
    if (signal.aborted) abort();
    try {
      // This listener stays: an idle connection may fail too.
      await new Promise((resolve, reject) => tunnel.once("ready", resolve).on("error", reject));
      return tunnel;
    } finally {
      signal.removeEventListener("abort", abort);
    }
  }

  private constructor(ssh: Ssh, { child, ended }: SshProcess) {
    super();
    this.ssh = ssh;
    this.#child = child;
    this.#ticker = setInterval(() => this.#tick(), TICK_MS).unref();
    let isAsked = false;
    this.once("request", () => (isAsked = true));
    child.stdout.on("data", (chunk: Buffer) => {
      this.#silentMs = 0;
      // A node never speaks first. The start files of a shell may.
      if (isAsked && !this.push(chunk)) child.stdout.pause();
    });
    child.stdout.on("end", () => {
      if (this.isIdle) this.destroy();
      else if (this.state !== "") this.push(null);
    });
    createInterface({ input: child.stderr }).on("line", (line) => {
      const [, state] = /dial-stdio: state (\S+)$/.exec(line) ?? [];
      if (state === undefined) return;
      if (this.state === "") setImmediate(() => this.emit("ready"));
      [this.state, this.#silentMs] = [state, 0];
      this.emit("state");
    });
    void ended.then((failure) => {
      if (!isAsked) this.destroy(failure ?? new SshFailure(ssh.address, "the node hung up"));
      else if (failure !== undefined && child.exitCode !== null) this.reset("ssh has ended");
    });
  }

  get isSilent(): boolean {
    return this.#silentMs >= SSH_SILENCE_MS;
  }

  /** Ends it like a connection that was reset, after which the client repeats a read. */
  reset(reason: string): void {
    this.destroy(Object.assign(new SshFailure(this.ssh.address, reason), { code: "ECONNRESET" }));
  }

  /** The client calls this before it uses the connection again. */
  ref(): void {
    this.#setIdle(false);
  }

  /** The client calls this after a request. An idle connection does not keep the process alive. */
  unref(): void {
    this.#setIdle(true);
    this.emit("idle");
  }

  override _read(): void {
    this.#child.stdout.resume();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.emit("request");
    // If ssh has ended, the reader notices.
    this.#child.stdin.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#child.stdin.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearInterval(this.#ticker);
    this.#child.kill();
    for (const stream of this.#child.stdio) stream?.destroy();
    done(error);
  }

  #setIdle(isIdle: boolean): void {
    this.isIdle = isIdle;
    for (const handle of [this.#child, ...(this.#child.stdio as unknown as Socket[])])
      handle[isIdle ? "unref" : "ref"]();
  }

  #tick(): void {
    // Reports wait behind output that is not read. And a user may need time for a question of ssh.
    if (this.#child.stdout.isPaused() || (this.state === "" && this.ssh.questions === "now"))
      return;
    this.#silentMs += TICK_MS;
    if (this.#silentMs >= SSH_TIMEOUT_MS)
      this.reset(`no answer for ${SSH_TIMEOUT_MS / 1_000} s. The machine or its node hangs.`);
    else if (this.#silentMs % SSH_SILENCE_MS === 0) this.emit("silent");
  }
}
