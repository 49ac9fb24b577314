import { createSocket } from "node:dgram";
import { EventEmitter, once } from "node:events";
import { Agent, get } from "node:http";
import { WebSocket } from "ws";

/** Sends one request, and resolves when it is answered. */
export type Client = (signal: AbortSignal) => Promise<unknown>;

/** The server, and a signal that closes the client's connection. */
export interface Target {
  readonly host: string;
  readonly port: number;
  readonly ended: AbortSignal;
}

/** Creates one client of each kind. */
export const CLIENTS: Readonly<Record<string, (target: Target) => Client>> = {
  "keep-alive": (target) => httpClient(target, new Agent({ keepAlive: true })),
  "new connection": (target) => httpClient(target, new Agent()),
  "slow response": (target) => httpClient(target, new Agent({ keepAlive: true }), "/slow"),
  WebSocket: webSocketClient,
  UDP: udpClient,
};

const GOING_AWAY = 1001;

function httpClient({ host, port, ended }: Target, agent: Agent, path = "/"): Client {
  ended.addEventListener("abort", () => agent.destroy());
  return (signal) =>
    new Promise((resolve, reject) => {
      const request = get({ host, port, path, agent, signal }, (response) => {
        response.on("error", reject).on("end", resolve).resume();
      });
      request.on("error", reject);
    });
}

/** Reconnects and repeats its message if the server closes the connection properly. */
function webSocketClient({ host, port, ended }: Target): Client {
  let kept: WebSocket | undefined;
  ended.addEventListener("abort", () => kept?.close());
  const send: Client = async (signal) => {
    const socket = kept ?? new WebSocket(`ws://${host}:${port}`).on("error", () => undefined);
    kept = undefined;
    try {
      if (socket.readyState === WebSocket.CONNECTING) await once(socket, "open", { signal });
      const code = await exchange(socket, signal);
      if (code === GOING_AWAY) return await send(signal);
      if (code !== undefined) throw new Error(`closed with ${code}`);
      kept = socket;
      return undefined;
    } catch (error) {
      socket.terminate();
      throw error;
    }
  };
  return send;
}

/** Returns the code if the connection is closed instead of an answer. */
function exchange(socket: WebSocket, signal: AbortSignal): Promise<number | undefined> {
  return new Promise<number | undefined>((resolve, reject) => {
    signal.addEventListener("abort", () => reject(new Error("no answer")));
    socket.once("message", () => resolve(undefined)).once("close", resolve);
    socket.send("ping", (error) => error && reject(error));
  }).finally(() => socket.removeAllListeners("message").removeAllListeners("close"));
}

/** Keeps its port, so all its datagrams are one flow. Nothing is repeated. */
function udpClient({ host, port, ended }: Target): Client {
  const socket = createSocket("udp4").on("error", () => undefined);
  ended.addEventListener("abort", () => socket.close());
  const connected = new Promise<void>((resolve) => socket.connect(port, host, resolve));
  const answers = new EventEmitter().setMaxListeners(0);
  socket.on("message", (data) => answers.emit(String(data)));
  let sent = 0;
  return async (signal) => {
    await connected;
    const number = String((sent += 1));
    socket.send(number);
    await once(answers, number, { signal });
  };
}
