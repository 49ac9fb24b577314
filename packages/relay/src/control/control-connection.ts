import { once } from "node:events";
import { mkdtemp, rm, symlink } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { RelayError } from "../errors.ts";
import type { FailureReport } from "../http/failure-log.ts";
import { PROCESS_RESPONSE_TIMEOUT_MS } from "../limits.ts";
import { watchProcess } from "../watchdog.ts";
import { readJson, sendJson } from "./json-lines.ts";
import {
  type RelayMessage,
  type PortsReport,
  type Reply,
  type Request,
  SOCKET_NAME,
} from "./messages.ts";
import { killRelay, readRelayPid } from "./relay-pid.ts";

/** Longest path of a Unix socket on macOS. Linux allows a few bytes more. */
const SOCKET_PATH_BYTES_MAX = 103;

/** The controller's connection to a running relay. Kills the relay if it is frozen. */
export class ControlConnection {
  /** Resolves when the connection has ended. */
  readonly closed: Promise<void>;
  onPorts: (ports: PortsReport) => void = () => undefined;
  onFrozen: () => void = () => undefined;
  onFailures: (report: FailureReport) => void = () => undefined;
  #onPong: () => void = () => undefined;
  readonly #socket: Socket;
  readonly #waiting: ((reply: Reply | undefined) => void)[] = [];

  constructor(socket: Socket) {
    this.#socket = socket;
    readJson(socket, (message) => {
      const notice = message as RelayMessage;
      if (notice.type === "ports") this.onPorts(notice.ports);
      else if (notice.type === "pong") {
        if (notice.report !== undefined) this.onFailures(notice.report);
        this.#onPong();
      } else this.#waiting.shift()?.(notice);
    });
    this.closed = new Promise((resolve) => {
      socket.on("close", () => {
        for (const settle of this.#waiting.splice(0)) settle(undefined);
        resolve();
      });
    });
  }

  /**
   * Monitors the relay's primary process until the connection closes, and kills the relay if it is
   * frozen.
   */
  watch(pid: number): void {
    const stopChecks = watchProcess({
      ping: () =>
        new Promise<void>((resolve) => {
          this.#onPong = resolve;
          if (this.#socket.writable) sendJson(this.#socket, { type: "ping" });
        }),
      onFrozen: () => {
        this.onFrozen();
        killRelay(pid);
      },
    });
    void this.closed.then(stopChecks);
  }

  /** @throws RelayError `unavailable`. */
  async request(request: Request): Promise<Reply> {
    const timer = setTimeout(() => this.#socket.destroy(), PROCESS_RESPONSE_TIMEOUT_MS);
    const reply = await new Promise<Reply | undefined>((resolve) => {
      if (this.#socket.writable) {
        this.#waiting.push(resolve);
        sendJson(this.#socket, request);
      } else resolve(undefined);
    });
    clearTimeout(timer);
    if (reply !== undefined) return reply;
    throw new RelayError("unavailable", "the relay has ended or does not answer");
  }

  /** Resolves when the relay has closed its side, after all earlier requests. */
  async close(): Promise<void> {
    const timer = setTimeout(() => this.#socket.destroy(), PROCESS_RESPONSE_TIMEOUT_MS);
    this.#socket.end();
    await this.closed;
    clearTimeout(timer);
  }
}

/** Connects to the relay of the directory. `undefined` if none runs. */
export async function openControlConnection(
  directory: string,
): Promise<ControlConnection | undefined> {
  const link = await connectTo(join(directory, SOCKET_NAME));
  const pid = link && (await readRelayPid(directory));
  if (pid !== undefined) link?.watch(pid);
  return link;
}

async function connectTo(path: string): Promise<ControlConnection | undefined> {
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX) return connectToShort(path);
  const shortcut = await mkdtemp(join(tmpdir(), "relay-"));
  try {
    await symlink(path, join(shortcut, SOCKET_NAME));
    return await connectToShort(join(shortcut, SOCKET_NAME));
  } finally {
    await rm(shortcut, { recursive: true, force: true });
  }
}

async function connectToShort(path: string): Promise<ControlConnection | undefined> {
  const socket = connect(path);
  try {
    await once(socket, "connect");
    return new ControlConnection(socket);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ECONNREFUSED") return undefined;
    throw error;
  }
}
