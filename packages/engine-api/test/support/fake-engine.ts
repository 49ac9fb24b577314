import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Duplex } from "node:stream";

/** A container engine that answers as a test says. */
export interface FakeEngine {
  readonly server: Server;
  readonly socketPath: string;
  /** `METHOD URL BODY` of every request, once it was read. */
  readonly heard: string[];
  answer: (request: IncomingMessage, response: ServerResponse, body: string) => void;
  upgrade: (request: IncomingMessage, socket: Duplex, body: string) => void;
  close(): Promise<void>;
}

export async function openFakeEngine(socketPath: string): Promise<FakeEngine> {
  const engine: FakeEngine = {
    socketPath,
    heard: [],
    answer: (_request, response) => response.end("{}"),
    upgrade: (_request, socket) => socket.destroy(),
    server: createServer((request, response) => {
      void read(request).then((body) => {
        engine.heard.push(`${request.method!} ${request.url!} ${body}`);
        engine.answer(request, response, body);
      });
    }),
    close: async () => {
      engine.server.closeAllConnections();
      await new Promise((resolve) => engine.server.close(resolve));
    },
  };
  engine.server.on("upgrade", (request, socket: Duplex, head: Buffer) => {
    if (head.length > 0) socket.unshift(head);
    void read(request).then((body) => {
      engine.upgrade(request, socket, body);
    });
  });
  await new Promise<void>((resolve) => engine.server.listen(socketPath, resolve));
  return engine;
}

async function read(body: AsyncIterable<unknown>): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of body) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString();
}
