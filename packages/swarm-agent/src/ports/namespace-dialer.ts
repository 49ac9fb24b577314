import { type ChildProcess, spawn } from "node:child_process";
import { readlink } from "node:fs/promises";
import { Socket } from "node:net";
import { ERROR_TEXT_CHARS_MAX, TASK_CONNECT_TIMEOUT_MS } from "../limits.ts";
import { connectDirectly } from "./socket-connection.ts";

/** Time without a new connection after which the helper in a task's network namespace ends. */
const DIALER_IDLE_MS = 15_000;

/**
 * Connects for each request, and passes the socket to the agent. It does not read, because the
 * agent would miss a server's greeting.
 */
const HELPER_SCRIPT = `
process.on("disconnect", () => process.exit());
process.on("message", ({ id, host, port }) => {
  const socket = require("node:net").connect({ host, port }).pause();
  socket.on("connect", () => process.send({ id }, socket));
  socket.on("error", ({ message }) => process.send({ id, message }));
});`;

/**
 * Connects from the network namespace of one task, which reaches its loopback too. Node cannot
 * enter a namespace, so a helper process connects there and hands the socket over. No data passes
 * through the helper, and it ends when it is idle.
 */
export class NamespaceDialer {
  #helper: { readonly namespace: string; readonly process: Helper } | undefined;

  /** Connects from the namespace of `pid`. Another one than the agent's requires root. */
  async connect(pid: number, host: string, port: number): Promise<Socket> {
    const path = `/proc/${pid}/ns/net`;
    const namespace = await readlink(path);
    if (namespace === (await readlink("/proc/self/ns/net"))) return connectDirectly(host, port);
    // `docker restart` gives a container a new namespace.
    if (this.#helper?.namespace !== namespace || this.#helper.process.hasEnded) {
      this.#helper = { namespace, process: new Helper(path) };
    }
    return this.#helper.process.connect(host, port);
  }
}

class Helper {
  hasEnded = false;
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (result: Socket | Error) => void>();
  readonly #idle = setTimeout(() => this.#end("it did not answer"), DIALER_IDLE_MS).unref();
  #lastId = 0;

  constructor(namespacePath: string) {
    const args = [`--net=${namespacePath}`, "--", process.execPath, "-e", HELPER_SCRIPT];
    const env = { PATH: process.env["PATH"] };
    const child = spawn("nsenter", args, { env, stdio: ["ignore", "ignore", "pipe", "ipc"] });
    let errors = "";
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      errors = (errors + text).slice(0, ERROR_TEXT_CHARS_MAX);
    });
    child.on("error", ({ message }) => this.#end(message));
    child.on("close", () => this.#end(errors.trim() || "it has ended"));
    child.on("message", ({ id, message }: { id: number; message?: string }, handle) => {
      const socket = handle instanceof Socket ? handle.on("error", () => undefined) : undefined;
      if (socket !== undefined) socket.allowHalfOpen = true;
      const settle = this.#pending.get(id);
      if (settle === undefined) socket?.destroy();
      else settle(socket ?? new Error(message));
    });
    this.#child = child;
  }

  async connect(host: string, port: number): Promise<Socket> {
    const id = (this.#lastId += 1);
    const { promise, resolve } = Promise.withResolvers<Socket | Error>();
    const timer = setTimeout(() => resolve(new Error("no answer")), TASK_CONNECT_TIMEOUT_MS);
    this.#pending.set(id, resolve);
    this.#idle.refresh();
    // If the helper has ended, `close` gives the reason.
    this.#child.send({ id, host, port }, () => undefined);
    const result = await promise;
    clearTimeout(timer);
    this.#pending.delete(id);
    if (result instanceof Error) throw result;
    return result;
  }

  #end(reason: string): void {
    this.hasEnded = true;
    clearTimeout(this.#idle);
    this.#child.kill();
    const error = new Error(`the helper in its network namespace has failed: ${reason}`);
    for (const settle of this.#pending.values()) settle(error);
  }
}
